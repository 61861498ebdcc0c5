# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Three nodes that find each other through the API server. Make their network key and API token first:
#   kubectl create secret generic peerkit --from-literal=network.key="$(peerkit-node psk)" \
#       --from-literal=api.token="$(peerkit-node psk)"
# They share the map "cache". Drain a pod before you scale it away, because stopping it moves no data:
#   kubectl exec peerkit-2 -- peerkit-node drain
apiVersion: v1
kind: ServiceAccount
metadata:
  name: peerkit
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peerkit
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: peerkit
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: peerkit
subjects:
  - kind: ServiceAccount
    name: peerkit
---
apiVersion: v1
kind: Service
metadata:
  name: peerkit
  labels:
    app: peerkit
spec:
  clusterIP: None # DNS lists the pods that are ready; nodes also find the others
  selector:
    app: peerkit
  ports:
    - name: gossip
      port: 9000
      protocol: UDP
    - name: gossip-stream
      port: 9000
      protocol: TCP
    - name: api
      port: 8000
      protocol: TCP
---
apiVersion: policy/v1
kind: PodDisruptionBudget # evict the next pod only once the previous one is ready again
metadata:
  name: peerkit
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: peerkit
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: peerkit
  labels:
    app: peerkit
spec:
  serviceName: peerkit
  replicas: 3 # a new pod is not ready until it has joined another
  podManagementPolicy: Parallel # no pod is ready by itself, whether it is new or back after a full shutdown
  selector:
    matchLabels:
      app: peerkit
  template:
    metadata:
      labels:
        app: peerkit
    spec:
      serviceAccountName: peerkit
      enableServiceLinks: false # would set PEERKIT_PORT to an address
      terminationGracePeriodSeconds: 600 # for a handoff, if you remove --map-keep-on-stop
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001 # may read the key and write the state
        fsGroupChangePolicy: OnRootMismatch # else each start opens the identity in the volume to the group
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: peerkit-node
          image: peerkit-node # as your registry calls it
          args:
            - --strict # even a harmless warning about the settings stops the rollout
            - --strategy=kubernetes service=peerkit # the service above, in this namespace
            - --network-key-file=/keys/network.key
            - --state-dir=/state/node # a node refuses the volume itself where all users may write to it, as on kind and k3s
            - --map=cache=2
            - --map-size=16 # MiB; the volume needs 2.5 times that
            - --map-keep-on-stop # a pod returns with its volume
            - --map-wait-for-return=300 # seconds, enough to reschedule a pod
            - --api-bind=0.0.0.0 # for the probes, and for pods that have the token
          env:
            - name: PEERKIT_API_TOKEN_FILE # read by the node, and by commands under `kubectl exec`
              value: /keys/api.token
          ports:
            - name: gossip
              containerPort: 9000
              protocol: UDP
            - name: gossip-stream
              containerPort: 9000
              protocol: TCP
            - name: api
              containerPort: 8000
              protocol: TCP
          readinessProbe: # paces a rollout: fails until the maps have synced, and with a wrong key or network name
            httpGet:
              path: /ready
              port: api
            periodSeconds: 5
          startupProbe: # the API answers only once the maps are loaded
            httpGet:
              path: /live
              port: api
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /live
              port: api
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: keys
              mountPath: /keys
              readOnly: true
            - name: state
              mountPath: /state
      volumes:
        - name: keys
          secret:
            secretName: peerkit
            defaultMode: 0400
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 64Mi
