# With `Parallel`, the StatefulSet controller replaces a healthy pod although another pod is unready.
# This policy refuses that deletion, and the controller retries. Docs: docs/operate/deployment.md.
# It is not in kustomization.yaml, because it needs Kubernetes 1.30 and a cluster administrator:
#
#   kubectl apply -f packaging/kubernetes/rollout-guard.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: counters-rollout
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/name: counters
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
    # Preemption, taints and garbage collection must not wait.
    - name: by-the-controller-or-a-user
      expression: >-
        !request.userInfo.username.startsWith('system:') || request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: not-overridden
      expression: oldObject.metadata.?annotations[?'caf-gossip/may-stop'].orValue('') != 'true'
    - name: pod-is-not-terminating
      expression: "!has(oldObject.metadata.deletionTimestamp)"
    - name: pod-is-ready
      expression: oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
  validations:
    - expression: >-
        !has(params.metadata.deletionTimestamp) &&
        params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
      message: a ready pod may stop only while all pods are ready; to override, annotate it with caf-gossip/may-stop=true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: counters-rollout
spec:
  policyName: counters-rollout
  validationActions: [Deny]
  paramRef: # The validation must hold for each of these pods, in the namespace of the deleted pod.
    parameterNotFoundAction: Allow
    selector:
      matchLabels:
        app.kubernetes.io/name: counters
