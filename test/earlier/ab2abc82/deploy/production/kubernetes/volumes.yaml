# Written by `aeron target add`, which keeps this file once you edit it. (6858d0f0)
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-member-0
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production, member: '0' }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-member-1
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production, member: '1' }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-member-2
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production, member: '2' }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
