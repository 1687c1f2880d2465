#!/usr/bin/env bash
# A Kubernetes of one node. It must only run inside the namespaces that enter.sh makes: a kubelet
# that is the machine's root changes kernel settings.
#
# Arguments: the folder for its state, and the one with its programs.
set -euo pipefail
state=$1 programs=$2 address=192.0.2.1 image=lab.invalid/kafka:1
read -r _ outside _ </proc/self/uid_map
((outside > 0)) || { echo 'This is not a user namespace of its own.' >&2; exit 1; }
export PATH=$programs/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=$state KUBECONFIG=$state/kubeconfig
cd "$state"

# Arguments: a program and its own. It gets a log of its name.
serve() { "$@" >"$1.log" 2>&1 & }
await() { until "$@" >/dev/null 2>&1; do sleep 0.5; done; }

isolate() {
  mount --make-rprivate /
  mount -t proc proc /proc
  for folder in /run /opt /var/lib /var/log; do mount -t tmpfs tmpfs "$folder"; done
  mount --make-rshared /
  hostname lab
  ip link set lo up
  ip address add "$address/32" dev lo
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,lab,1,system:masters" >tokens
  openssl req -x509 -newkey rsa:2048 -nodes -days 7 -subj /CN=lab -addext "subjectAltName=IP:127.0.0.1,IP:$address" -keyout key -out certificate
  kubectl config set-cluster lab --server=https://127.0.0.1:6443 --certificate-authority=certificate --embed-certs
  kubectl config set-credentials lab --token="$token"
  kubectl config set-context lab --cluster=lab --user=lab
  kubectl config use-context lab
  serve etcd --data-dir=etcd --unsafe-no-fsync
  serve kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address="$address" --service-cluster-ip-range=198.51.100.0/24 \
    --tls-cert-file=certificate --tls-private-key-file=key --token-auth-file=tokens --authorization-mode=RBAC \
    --service-account-issuer=lab --service-account-key-file=key --service-account-signing-key-file=key \
    --kubelet-preferred-address-types=InternalIP
}

start_containerd() {
  mkdir cni
  cat >cni/lab.conflist <<END
{"cniVersion": "0.4.0", "name": "lab", "plugins": [
  {"type": "bridge", "bridge": "pods", "isGateway": true, "ipam": {"type": "host-local", "subnet": "203.0.113.0/24"}}]}
END
  cat >containerd.toml <<END
version = 2
root = "$state/containerd"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "$image"
disable_apparmor = true
disable_cgroup = true
restrict_oom_score_adj = true
containerd.snapshotter = "native"
cni.bin_dir = "$programs/cni"
cni.conf_dir = "$state/cni"
END
  serve containerd --config=containerd.toml
}

# There is no registry. The only image has BusyBox, and the pods mount Java from this machine.
import_image() {
  local applet sum
  mkdir -p image/root/{bin,tmp}
  chmod 1777 image/root/tmp
  cp "$programs/bin/busybox" image/root/bin
  for applet in $(busybox --list | grep -vx busybox); do ln -s busybox "image/root/bin/$applet"; done
  tar -C image/root -cf image/layer.tar .
  read -r sum _ < <(sha256sum image/layer.tar)
  cat >image/config.json <<END
{"os": "linux", "architecture": "$(dpkg --print-architecture)", "rootfs": {"type": "layers", "diff_ids": ["sha256:$sum"]},
 "config": {"Env": ["PATH=/bin:/usr/bin"], "Cmd": ["sleep", "604800"]}}
END
  echo "[{\"Config\": \"config.json\", \"Layers\": [\"layer.tar\"], \"RepoTags\": [\"$image\"]}]" >image/manifest.json
  await ctr version
  tar -C image -c manifest.json config.json layer.tar | ctr --namespace k8s.io images import --snapshotter native -
}

start_node() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
featureGates: {KubeletInUserNamespace: true}
cgroupsPerQOS: false
enforceNodeAllocatable: []
evictionHard: {memory.available: 1Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
resolvConf: ""
END
  await kubectl get --raw /readyz
  serve kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 \
    --root-ca-file=certificate --service-account-private-key-file=key
  serve kube-scheduler --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
  serve kubelet --config=kubelet.yaml --kubeconfig=kubeconfig --node-ip="$address"
  await kubectl wait node/lab --for=condition=Ready
}

# Stands in for Strimzi's operator, which reports a pause in the resource's status. The annotation
# lab/busy delays the answer, as a reconciliation that is under way does.
acknowledge_pauses() {
  local paused busy condition
  local fields='{.metadata.annotations.strimzi\.io/pause-reconciliation},{.metadata.annotations.lab/busy}{"\n"}'
  while sleep 2; do
    while IFS=, read -r paused busy; do
      [[ -z $busy ]] || continue
      condition=NotReady
      [[ $paused != true ]] || condition=ReconciliationPaused
      kubectl --namespace=kafka patch kafkas.kafka.strimzi.io my-cluster --subresource=status --type=merge \
        --patch="{\"status\": {\"conditions\": [{\"type\": \"$condition\", \"status\": \"True\"}]}}" --context=lab || true
    done < <(kubectl --context=lab --namespace=kafka get kafkas.kafka.strimzi.io --watch --output="jsonpath=$fields")
  done
}

isolate
start_control_plane
start_containerd
import_image
start_node
serve acknowledge_pauses
touch ready
wait
