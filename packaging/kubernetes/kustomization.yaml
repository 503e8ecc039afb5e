# Three nodes of the example service. Docs: docs/operate/deployment.md.
#
#   packaging/make_secrets packaging/kubernetes
#   cp DATABASE_CA_FILE packaging/kubernetes/secrets/postgres-ca.pem
#   kubectl apply -k packaging/kubernetes
#
# rollout-guard.yaml is recommended, and a cluster administrator applies it separately.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service.yaml
  - statefulset.yaml
  - disruption-budget.yaml
images:
  - name: caf-gossip
    newName: registry.example/caf-gossip
    newTag: 0.8.0
secretGenerator:
  - name: counters
    files:
      - secrets/keys
      - secrets/admin-token
      - secrets/postgres-password
      - secrets/postgres-ca.pem
    options:
      # Nodes reload their keys, so a key rotation needs no new pods.
      disableNameSuffixHash: true
