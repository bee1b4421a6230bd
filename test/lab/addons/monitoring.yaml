# Debian's Prometheus and node-exporter. The lab's image has no libraries, so the pods mount those of their host.
apiVersion: v1
kind: Namespace
metadata: {name: monitoring}
---
apiVersion: v1
kind: Service
metadata: {name: prometheus-node-exporter, namespace: monitoring}
spec: {clusterIP: None, selector: {app: node-exporter}, ports: [{port: 9100}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: prometheus, namespace: monitoring}
data:
  prometheus.yml: |
    global: {scrape_interval: 3s}
    scrape_configs:
      - job_name: node-exporter
        # Debian builds Prometheus without Kubernetes discovery.
        dns_sd_configs: [{names: [prometheus-node-exporter.monitoring.svc.cluster.local], type: A, port: 9100, refresh_interval: 3s}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: prometheus-node-exporter, namespace: monitoring}
spec:
  selector: {matchLabels: {app: node-exporter}}
  template:
    metadata: {labels: {app: node-exporter}}
    spec:
      hostNetwork: true
      containers:
        - name: node-exporter
          image: "rancher/mirrored-pause:3.6"
          command: [/host/prometheus-node-exporter, --collector.disable-defaults, --collector.meminfo]
          ports: [{containerPort: 9100}]
          volumeMounts: [{name: bin, mountPath: /host}, {name: lib, mountPath: /lib}, {name: lib64, mountPath: /lib64}]
      volumes:
        - {name: bin, hostPath: {path: /opt/monitoring}}
        - {name: lib, hostPath: {path: /lib}}
        - {name: lib64, hostPath: {path: /lib64, type: DirectoryOrCreate}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: prometheus, namespace: monitoring}
spec:
  selector: {matchLabels: {app: prometheus}}
  template:
    metadata: {labels: {app: prometheus}}
    spec:
      containers:
        - name: prometheus
          image: "rancher/mirrored-pause:3.6"
          command: [/host/prometheus, --config.file=/config/prometheus.yml, --storage.tsdb.path=/data]
          readinessProbe: {httpGet: {path: /-/ready, port: 9090}, periodSeconds: 1}
          volumeMounts:
            - {name: bin, mountPath: /host}
            - {name: lib, mountPath: /lib}
            - {name: lib64, mountPath: /lib64}
            - {name: config, mountPath: /config}
      volumes:
        - {name: bin, hostPath: {path: /opt/monitoring}}
        - {name: lib, hostPath: {path: /lib}}
        - {name: lib64, hostPath: {path: /lib64, type: DirectoryOrCreate}}
        - {name: config, configMap: {name: prometheus}}
---
apiVersion: v1
kind: Service
metadata: {name: prometheus-server, namespace: monitoring}
spec: {selector: {app: prometheus}, ports: [{port: 80, targetPort: 9090}]}
