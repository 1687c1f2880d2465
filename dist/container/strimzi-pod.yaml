# The console beside a Strimzi cluster. Put in your names for my-cluster, my-user and the image.
# my-user is a KafkaUser that logs in with TLS and has the rights of docs/setup/access.md.
#   kubectl apply -f strimzi-pod.yaml
#   kubectl exec -it kafka-recovery-console -- kafka-recovery
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka-recovery-console
data:
  config.properties: |
    bootstrap-server=my-cluster-kafka-bootstrap:9093
    command-config=/etc/kafka-recovery-console/client.properties
  client.properties: |
    security.protocol=SSL
    ssl.truststore.type=PEM
    ssl.truststore.location=/secrets/cluster/ca.crt
    ssl.keystore.type=PKCS12
    ssl.keystore.location=/secrets/user/user.p12
    ssl.keystore.password=${secrets:/secrets/user:user.password}
    config.providers=secrets
    config.providers.secrets.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
---
# Journals, and the records that elections remove: they outlive the pod.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: kafka-recovery-console
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: v1
kind: Pod
metadata:
  name: kafka-recovery-console
spec:
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    fsGroup: 10001
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: console
      image: kafka-recovery-console
      command: [sleep, infinity]
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      resources:
        requests:
          cpu: 500m
          memory: 768Mi
        limits:
          memory: 768Mi
      volumeMounts:
        - name: data
          mountPath: /data
        - name: tmp
          mountPath: /tmp
        - name: config
          mountPath: /etc/kafka-recovery-console
        - name: cluster
          mountPath: /secrets/cluster
        - name: user
          mountPath: /secrets/user
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: kafka-recovery-console
    - name: tmp
      emptyDir: {}
    - name: config
      configMap:
        name: kafka-recovery-console
    - name: cluster
      secret:
        secretName: my-cluster-cluster-ca-cert
    - name: user
      secret:
        secretName: my-user
