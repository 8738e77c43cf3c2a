;; Passes a huge list or path to the host in one call, and ends with the error number of
;; this call. Its argument is the letter of the call:
;;
;; - w: write many empty buffers; P: write them at an offset
;; - r: read into many empty buffers; p: read at an offset
;; - W: write two large buffers
;; - n: open a path of many names; i: inspect such a path
(module
  (import "wasi_snapshot_preview1" "args_sizes_get" (func $args_sizes (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "args_get" (func $args (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
  (import "wasi_snapshot_preview1" "path_open"
    (func $path_open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "path_filestat_get" (func $status (param i32 i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_pread" (func $pread (param i32 i32 i32 i64 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_pwrite" (func $pwrite (param i32 i32 i32 i64 i32) (result i32)))
  ;; Addresses in the memory of 256 MiB: 0 for the numbers that calls return, 64 for the
  ;; pointers to the arguments, 256 for the arguments, 1024 for a name, and 4096 for the
  ;; list or the path.
  (memory (export "memory") 4096)
  (data (i32.const 1024) "meta.properties")

  ;; The start of the list or the path, the number of empty buffers that fit there, and
  ;; the number of bytes.
  (global $rest i32 (i32.const 4096))
  (global $buffers i32 (i32.const 33553920))
  (global $bytes i32 (i32.const 268431360))

  (func $names (local $at i32)
    (local.set $at (global.get $rest))
    (loop $next
      (i32.store16 (local.get $at) (i32.const 0x2f61))
      (local.set $at (i32.add (local.get $at) (i32.const 2)))
      (br_if $next (i32.lt_u (local.get $at) (i32.const 268435456)))))
  ;; Opens the marker of the log directory for reading.
  (func $file (result i32)
    (if (call $path_open (i32.const 3) (i32.const 0) (i32.const 1024) (i32.const 15)
          (i32.const 0) (i64.const 6) (i64.const 0) (i32.const 4) (i32.const 0))
      (then unreachable))
    (i32.load (i32.const 0)))
  (func $is (param $letter i32) (result i32)
    (i32.eq (i32.load8_u (i32.load (i32.const 68))) (local.get $letter)))

  (func (export "_start")
    (drop (call $args_sizes (i32.const 0) (i32.const 4)))
    (drop (call $args (i32.const 64) (i32.const 256)))
    (if (call $is (i32.const 119)) ;; w
      (then (call $exit (call $write (i32.const 1)
        (global.get $rest) (global.get $buffers) (i32.const 0)))))
    (if (call $is (i32.const 87)) ;; W
      (then
        (i32.store (i32.const 8) (global.get $rest))
        (i32.store (i32.const 12) (i32.const 15728640))
        (i32.store (i32.const 16) (global.get $rest))
        (i32.store (i32.const 20) (i32.const 15728640))
        (call $exit (call $write (i32.const 1) (i32.const 8) (i32.const 2) (i32.const 0)))))
    (if (call $is (i32.const 114)) ;; r
      (then (call $exit (call $read (call $file)
        (global.get $rest) (global.get $buffers) (i32.const 0)))))
    (if (call $is (i32.const 112)) ;; p
      (then (call $exit (call $pread (call $file)
        (global.get $rest) (global.get $buffers) (i64.const 0) (i32.const 0)))))
    (if (call $is (i32.const 80)) ;; P
      (then (call $exit (call $pwrite (i32.const 1)
        (global.get $rest) (global.get $buffers) (i64.const 0) (i32.const 0)))))
    (call $names)
    (if (call $is (i32.const 110)) ;; n
      (then (call $exit (call $path_open (i32.const 3) (i32.const 0) (global.get $rest)
        (global.get $bytes) (i32.const 2) (i64.const 2) (i64.const 0) (i32.const 0) (i32.const 0)))))
    (if (call $is (i32.const 105)) ;; i
      (then (call $exit (call $status (i32.const 3) (i32.const 0)
        (global.get $rest) (global.get $bytes) (i32.const 0)))))
    unreachable))
