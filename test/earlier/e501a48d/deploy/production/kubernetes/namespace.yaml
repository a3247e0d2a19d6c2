# Written by `aeron target add`, which keeps this file once you edit it. (f9c66e32)
apiVersion: v1
kind: Namespace
metadata: { name: tickets-production }
