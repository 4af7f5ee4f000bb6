# Nodes without volumes, replaced by surge. The data lasts as long as a majority of the pods.
# docs/operate/deploy.md shows how to create the secret ww-secret.
# This file has never run on a kubelet; see "What has been tested" in docs/operate/deploy.md.
apiVersion: v1
kind: Service
metadata: { name: ww-peers }
spec:
  clusterIP: None
  # A node becomes ready only after it has found the others.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: ww }
  ports:
    - { name: rpc, port: 8822, protocol: TCP }
    - { name: gossip, port: 8822, protocol: UDP }
---
apiVersion: v1
kind: Service
metadata: { name: ww }
spec:
  selector: { app.kubernetes.io/name: ww }
  ports:
    - { name: rpc, port: 8822 }
    - { name: http, port: 8823 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ww }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: ww }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ww }
spec:
  replicas: 3
  minReadySeconds: 15
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app.kubernetes.io/name: ww }
  template:
    metadata:
      labels: { app.kubernetes.io/name: ww }
    spec:
      # Longer than WW_STOP_TIMEOUT.
      terminationGracePeriodSeconds: 330
      automountServiceAccountToken: false
      # The variables of a service called ww would start with WW_, as options do.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: { app.kubernetes.io/name: ww }
      containers:
        - name: ww
          image: wetware:0.10.0
          args: [start, --json]
          env:
            - { name: WW_JOIN, value: /dns4/ww-peers/tcp/8822 }
            - { name: WW_EXPECTED_NODES, value: "3" }
            - { name: WW_SECRET_FILE, value: /keys/secret }
            - { name: WW_LEAVE_ON_STOP, value: "true" }
            - { name: WW_STOP_TIMEOUT, value: 5m }
            - { name: WW_DATA_FOLDER, value: /data/ww }
            - { name: DOTNET_GCHeapHardLimit, value: "0x50000000" }
            - { name: WW_PROCESSES_TOTAL_MEMORY_BYTES_MAX, value: 384MiB }
          ports:
            - { name: rpc, containerPort: 8822, protocol: TCP }
            - { name: gossip, containerPort: 8822, protocol: UDP }
            - { name: http, containerPort: 8823 }
          livenessProbe: { httpGet: { path: /healthz, port: http }, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, timeoutSeconds: 3, periodSeconds: 3 }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: keys, secret: { secretName: ww-secret } }
        - { name: tmp, emptyDir: { medium: Memory, sizeLimit: 64Mi } }
