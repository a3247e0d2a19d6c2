# In the project's folder: kubectl apply -k .
resources: [kubernetes.yaml]
secretGenerator:
  - name: ledger-member
    files: [credentials/member.key]
# With a fixed name, running members reload a changed key instead of being restarted.
generatorOptions:
  disableNameSuffixHash: true
