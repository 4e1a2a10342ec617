# Two nodes and a CronJob, from the image that a Dockerfile in this directory builds.
# Set the image, the address of Redis and your jobs, and create the token first:
#   kubectl create secret generic indexer-coordinator --from-literal=token="$(openssl rand -hex 32)"
# A node only reports a changed ConfigMap. After "kubectl apply", restart the pods one by one:
#   kubectl rollout restart statefulset/indexer-coordinator
apiVersion: v1
kind: ConfigMap
metadata:
  name: indexer-coordinator
data:
  coordinator.yaml: |
    redis:
      uris: ["redis://redis:6379/5"]
    minNodes: 2 # the fewest replicas that you run, such as an autoscaler's minimum
    http:
      host: 0.0.0.0
      publicUrl: https://jobs.example.com/ # the address of your Ingress, for the dashboard and for links in messages
    jobs:
      product_feed:
        command: php bin/export-feed.php
        directory: /var/www/html
        schedule: "*/10 * * * *"
      backup:
        command: [] # the CronJob runs it
        expectSchedule: "30 2 * * *"
        scheduleZone: UTC
---
# Requests to this name need the token, also for /metrics. Probes and Prometheus's pod discovery use the pod's address.
apiVersion: v1
kind: Service
metadata:
  name: indexer-coordinator
spec:
  clusterIP: None
  publishNotReadyAddresses: true # no pod is ready while Redis is down, but the dashboard still responds
  selector: { app: indexer-coordinator }
  ports:
    - { name: http, port: 8085, targetPort: http }
---
# A StatefulSet keeps node names stable, for the history and for a job's "nodes" setting.
# For long jobs, make it a Deployment (see docs/containers.md).
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: indexer-coordinator
spec:
  serviceName: indexer-coordinator
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: indexer-coordinator }
  template:
    metadata:
      labels: { app: indexer-coordinator }
    spec:
      terminationGracePeriodSeconds: 620 # more than stop.wait (10m by default) + lock.killGrace + 5s
      shareProcessNamespace: true # the pause container reaps orphaned processes
      enableServiceLinks: false # a service named "coordinator" would set COORDINATOR_* variables
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001 # makes the state volume writable
        fsGroupChangePolicy: OnRootMismatch # keeps the modes of the node's private files
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: node
          image: shop-coordinator:1
          env:
            - { name: XDG_STATE_HOME, value: /state }
            - name: COORDINATOR_HTTP_TOKEN
              valueFrom:
                secretKeyRef: { name: indexer-coordinator, key: token }
          ports:
            - { name: http, containerPort: 8085 }
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            timeoutSeconds: 5
          resources:
            requests: { cpu: 250m, memory: 1Gi } # jobs run in this container too
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: configuration, mountPath: /etc/indexer-coordinator, readOnly: true }
            - { name: state, mountPath: /state }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: configuration
          configMap: { name: indexer-coordinator }
        - name: tmp
          emptyDir: {}
  # Keeps each node's runs and their output across a rollout.
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 2Gi } # more than output.maxSize
---
# Runs a job in a pod of its own, under the same locks as the nodes. Its output is in the pod's log.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
spec:
  schedule: "30 2 * * *"
  timeZone: UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Kubernetes must not retry. A retry in the same slot runs nothing and exits 0, which would hide the failure.
      # Without --slot, exec exits 75 while the lock is held, and a retry would repeat the holder's work.
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          shareProcessNamespace: true
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: shop-coordinator:1
              # --wait also covers a network that is not ready yet. --capture keeps the last lines for the failure message.
              args: [exec, --slot, --wait=1h, --capture, backup, --, php, bin/backup.php]
              workingDir: /var/www/html
              resources:
                requests: { cpu: 250m, memory: 512Mi }
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: configuration, mountPath: /etc/indexer-coordinator, readOnly: true }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - name: configuration
              configMap: { name: indexer-coordinator }
            - name: tmp
              emptyDir: {}
