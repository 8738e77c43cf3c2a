---
apiVersion: v1
kind: Secret
metadata:
  name: kafka-users
stringData:
  scram: SCRAM-SHA-512=[name=admin,password=only-for-tests]
---
apiVersion: v1
kind: Secret
metadata:
  name: kafka-first-users
stringData:
  scram: SCRAM-SHA-512=[name=admin,password=only-for-tests]
