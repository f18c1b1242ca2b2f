# Three nodes with TLS, for Kubernetes 1.31 or later. docs/reference/operations/deployment.md shows how to make the image and the two secrets.
# Empty volumes wait for their cluster. To make a new one, run once:
#   kubectl exec quorate-1 -- quorate init
apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - {name: sql, port: 5433, targetPort: sql}
---
apiVersion: v1
kind: Service
metadata:
  name: quorate-peers
spec:
  clusterIP: None
  # No node is ready before it has found the others.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - {name: peers, port: 7433, targetPort: peers}
    - {name: http, port: 8433, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate-peers
  replicas: 3
  ordinals:
    start: 1
  # A majority must start together. An update may then stop a pod while another is not ready, so preStop checks again.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8433"
        prometheus.io/path: /metrics
    spec:
      # Kubernetes needs a limit for preStop. A day leaves time to repair the node that it waits for.
      terminationGracePeriodSeconds: 86400
      automountServiceAccountToken: false
      # Kubernetes would set QUORATE_* variables for the services.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: quorate
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
      containers:
        - name: quorate
          image: registry.example.com/quorate:tag
          # On an empty volume this rebuilds the node that has the address, or else adds a new one.
          command:
            - bash
            - -c
            - exec quorate node --advertise quorate-$ORDINAL.quorate-peers:7433
          env:
            - name: ORDINAL
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            # Empty unless Kubernetes copies this label from machines to pods.
            - name: QUORATE_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: QUORATE_PASSWORD
              valueFrom:
                secretKeyRef: {name: quorate-password, key: password}
            # The volume's root belongs to root, so the node could not make it private.
            - {name: QUORATE_DATA, value: /var/lib/quorate/data}
            - {name: QUORATE_CERTS, value: /etc/quorate/certs}
            - {name: QUORATE_JOIN, value: "quorate-1.quorate-peers:7433,quorate-2.quorate-peers:7433,quorate-3.quorate-peers:7433"}
            - {name: QUORATE_LISTEN, value: "0.0.0.0:7433"}
            - {name: QUORATE_PG_HOST, value: 0.0.0.0}
            - {name: QUORATE_PG_PORT, value: "5433"}
            - {name: QUORATE_HTTP_HOST, value: 0.0.0.0}
            - {name: QUORATE_HTTP_PORT, value: "8433"}
          ports:
            - {name: sql, containerPort: 5433}
            - {name: peers, containerPort: 7433}
            - {name: http, containerPort: 8433}
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 90
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          # Fails until the node's replicas have caught up, which holds back updates and evictions of the other pods.
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Holds the stop back while the cluster needs this node. docs/reference/operations/deployment.md shows how to override it.
            # It logs in with the node's key in QUORATE_CERTS, so a changed password does not stop it.
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    unset QUORATE_JAVA_OPTS
                    exec quorate drain self --wait --delay 5 --url postgresql://127.0.0.1:5433
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: certs, mountPath: /etc/quorate/certs, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: certs
          secret: {secretName: quorate-certs, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
