# A closed cluster of three nodes. docs/operate/deploy.md shows how to create the secret ww-keys.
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
kind: StatefulSet
metadata: { name: ww }
spec:
  serviceName: ww-peers
  replicas: 3
  # After a restart of all pods, the first one cannot become ready alone.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update deletes ww-2 although ww-0 is down, and ignores the disruption budget. The script roll restarts the pods.
  # The null removes the default of a StatefulSet that was created with rolling updates.
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  minReadySeconds: 15
  selector:
    matchLabels: { app.kubernetes.io/name: ww }
  template:
    metadata:
      labels: { app.kubernetes.io/name: ww }
    spec:
      # Longer than WW_STOP_TIMEOUT.
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
      # The variables of a service called ww would start with WW_, as options do.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app.kubernetes.io/name: ww }
      containers:
        - name: ww
          image: wetware:0.10.0
          command:
            - sh
            - -ec
            - |
              # A node refuses a key that its group can read. The link lets it see a renewed certificate.
              install -m 600 "/keys/$POD.pem" /tmp/identity.pem
              ln -sf "/keys/$POD.cert" /tmp/identity.cert
              exec ww start --json
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: WW_AUTHORITY, valueFrom: { secretKeyRef: { name: ww-keys, key: authority } } }
            - { name: WW_ADVERTISE, value: "/dns4/$(POD).ww-peers.$(NAMESPACE).svc/tcp/8822" }
            - { name: WW_JOIN, value: "/dns4/ww-peers.$(NAMESPACE).svc/tcp/8822" }
            - { name: WW_EXPECTED_NODES, value: "3" }
            - { name: WW_STOP_TIMEOUT, value: 30s }
            - { name: WW_DATA_FOLDER, value: /data/ww }
            - { name: WW_IDENTITY_FILE, value: /tmp/identity.pem }
            # Programs are outside the heap. A heap of 1.25 GiB, the programs and the runtime must fit in the limit together.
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
        - { name: keys, secret: { secretName: ww-keys } }
        - { name: tmp, emptyDir: { medium: Memory, sizeLimit: 64Mi } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
