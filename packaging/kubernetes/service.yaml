# Headless: its DNS name resolves to the addresses of the pods, which are the seeds.
apiVersion: v1
kind: Service
metadata:
  name: counters
spec:
  clusterIP: None
  # New pods must find each other, and a survivor that is unready, instead of forming a second cluster.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: counters
  ports:
    - {name: cluster-tcp, port: 4711, protocol: TCP}
    - {name: cluster-udp, port: 4711, protocol: UDP}
    - {name: admin, port: 8558, protocol: TCP}
