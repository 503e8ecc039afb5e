apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: counters
spec:
  serviceName: counters
  replicas: 3
  # A sole survivor is unready, and so is a pod whose tables wait for a majority. OrderedReady would create no pod behind it.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # Time for shards to migrate to a restarted pod before the next one stops.
  minReadySeconds: 10
  # After a scale-down to 0, the volumes are the only record of the voter set and the tables.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: counters
  template:
    metadata:
      labels:
        app.kubernetes.io/name: counters
    spec:
      # gossip.shutdown-timeout, which includes the release of the pod's seat, and 5 s for the process to exit.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # Otherwise each mount opens the node's private files to the group.
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway # so that a failed zone blocks no new pod
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: counters
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: counters
      containers:
        - name: node
          image: caf-gossip
          args:
            - --gossip.node-id=$(POD_NAME) # A seat follows this id to the pod's next address.
            # The node creates this directory for itself, because the root of a volume can be world-writable.
            - --gossip.state-dir=/var/lib/counters/state
            - --gossip.zone="$(ZONE)"
            - --gossip.bind-address=$(POD_IP)
            - --gossip.port=4711
            # Pods with empty volumes found no cluster while the first pod is silent, so they need no bootstrap-expect.
            # Only a new cluster of one replica needs --gossip.bootstrap-expect=1; remove that before you scale up.
            - --gossip.seeds=["dns:counters.$(POD_NAMESPACE).svc.cluster.local:4711","counters-0.counters.$(POD_NAMESPACE).svc.cluster.local:4711"]
            - --gossip.security-keyring-file=/run/secrets/counters/keys
            - --gossip.admin-address=0.0.0.0:8558 # Without a certificate, other pods get only the probes and metrics.
            - --gossip.admin-token-file=/run/secrets/counters/admin-token
            - --gossip.log-file=stdout
            - --gossip.log-format=json
            - --gossip.shutdown-timeout=25s
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            # Empty unless the API server copies this label from the host; see docs/operate/deployment.md.
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: DATABASE_URL
              value: host=postgres user=counters dbname=counters sslrootcert=/run/secrets/counters/postgres-ca.pem
            - name: PGPASSWORD
              valueFrom: {secretKeyRef: {name: counters, key: postgres-password}}
            - name: CAF_GOSSIP_ADMIN_TOKEN_FILE
              value: /run/secrets/counters/admin-token
          ports:
            - {name: cluster-tcp, containerPort: 4711, protocol: TCP}
            - {name: cluster-udp, containerPort: 4711, protocol: UDP}
            - {name: admin, containerPort: 8558, protocol: TCP}
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 1
            failureThreshold: 60
          # Never /health/ready: a network partition must not restart the pods.
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 3
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 1536Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: secrets, mountPath: /run/secrets/counters, readOnly: true}
            - {name: state, mountPath: /var/lib/counters}
      volumes:
        - name: secrets
          secret:
            secretName: counters
            defaultMode: 0440 # A node refuses a world-readable key.
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi} # Raise it for large tables.
