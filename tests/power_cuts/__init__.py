"""Cuts the power under a program, by the method of dm-log-writes and CrashMonkey.

workload --recording--> log of writes --crash_states--> states --replay--> files --judge--> faults

`trials` lists what is tested. `formats`, `repairs` and `kafka_tool` have the workloads.
"""
