# Two nodes from the image that the Dockerfile in this directory builds. Create the token first:
#   kubectl create secret generic indexer-coordinator --from-literal=token="$(openssl rand -hex 32)"
# A node does not notice a changed ConfigMap. After "kubectl apply", restart the pods one by one:
#   kubectl rollout restart statefulset/indexer-coordinator
apiVersion: v1
kind: ConfigMap
metadata:
  name: indexer-coordinator
data:
  coordinator.yaml: |
    redis: { uris: ["redis://redis:6379/5"] }
    minNodes: 2 # the number of replicas
    http:
      host: 0.0.0.0
      publicUrl: https://jobs.example.com/ # the address of your Ingress, for the dashboard and for links in messages
    stop: { wait: 90s }
    indexers:
      product_feed:
        command: [php, bin/export-feed.php]
        directory: /var/www/html
        schedule: "*/10 * * * *"
---
# Requests to this name need the token, also for /metrics. Probes and Prometheus's pod discovery use the pod's address.
apiVersion: v1
kind: Service
metadata:
  name: indexer-coordinator
spec:
  clusterIP: None
  selector: { app: indexer-coordinator }
  ports:
    - { name: http, port: 8085, targetPort: http }
---
# A StatefulSet keeps node names stable, for the history and for a job's "nodes" setting.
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
      terminationGracePeriodSeconds: 110 # more than stop.wait + lock.killGrace + 5s
      shareProcessNamespace: true # the pause container reaps orphaned processes
      enableServiceLinks: false # a service named "coordinator" would set COORDINATOR_* variables
      containers:
        - name: node
          image: shop-coordinator
          env:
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
            runAsNonRoot: true
            runAsUser: 10001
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
