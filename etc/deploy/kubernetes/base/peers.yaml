# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ipfs-cluster
spec:
  serviceName: ipfs-cluster-peers
  replicas: 3
  podManagementPolicy: Parallel
  # A volume may have the only copy of a pin.
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  template:
    spec:
      terminationGracePeriodSeconds: 60
      # Peers never ask Kubernetes.
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 100
        fsGroup: 100
        # Otherwise every mount walks the volume, and opens the keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: ipfs-cluster
      containers:
        - name: peer
          image: pinion
          # Also on machines that were given the image without a registry.
          imagePullPolicy: IfNotPresent
          # The first peer has the identity of the secret, so that the others know whom to join when nobody is ready yet;
          # otherwise any peer will do.
          command:
            - tini
            - --
            - bash
            - -c
            - |
              # Not in env, which would override secret.env.
              [ -n "$PUBLIC_VARIANT" ] || export CLUSTER_PRIVATE=${CLUSTER_PRIVATE:-true}
              peers=$(entrypoint.sh peers ipfs-cluster-peers)
              if [ "${HOSTNAME##*-}" = 0 ]; then
                  export CLUSTER_ID=$BOOTSTRAP_PEER_ID CLUSTER_PRIVATEKEY=$BOOTSTRAP_PEER_PRIV_KEY
              else
                  peers=/dns4/${HOSTNAME%-*}-0.ipfs-cluster-peers/tcp/9096/p2p/$BOOTSTRAP_PEER_ID${peers:+,$peers}
                  # where only the first peer is trusted, pins made on the others would reach nobody
                  [ "$CLUSTER_CRDT_TRUSTEDPEERS" != "$BOOTSTRAP_PEER_ID" ] || export CLUSTER_FOLLOWERMODE=true
              fi
              # An explicit list of trusted peers must not grow by those that happen to be ready.
              exec entrypoint.sh daemon ${CLUSTER_CRDT_TRUSTEDPEERS:+--no-trust} ${peers:+--bootstrap "$peers"}
          envFrom:
            - secretRef:
                name: ipfs-cluster
          env:
            - name: IPFS_CLUSTER_IPFS
              value: embedded
            # auto, in a public cluster: the public IPFS network is asked for content, and told what the peers have
            - name: CLUSTER_EMBEDDED_ROUTING
              value: none
            # services and their ports are told to Kubernetes, not to a router
            - name: CLUSTER_PORTMAPPING
              value: "false"
            - name: CLUSTER_PEERNAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # for ipfs-cluster-ctl inside the pods
            - name: CLUSTER_TOKEN
              valueFrom:
                secretKeyRef:
                  name: ipfs-cluster
                  key: CLUSTER_USERS_INITIALTOKEN
                  optional: true
            - name: CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS
              value: /ip4/0.0.0.0/tcp/9094
            - name: CLUSTER_IPFSPROXY_LISTENMULTIADDRESS
              value: /ip4/0.0.0.0/tcp/9095
            - name: CLUSTER_PINSVCAPI_HTTPLISTENMULTIADDRESS
              value: /ip4/0.0.0.0/tcp/9097
          ports:
            - name: api
              containerPort: 9094
            - name: proxy
              containerPort: 9095
            - name: swarm
              containerPort: 9096
            - name: pinning
              containerPort: 9097
          # Unlike httpGet, these work with and without TLS.
          startupProbe:
            exec:
              command: [entrypoint.sh, health]
            timeoutSeconds: 5
            periodSeconds: 2
            # Five minutes, for machines that start many things at once.
            failureThreshold: 150
          livenessProbe:
            exec:
              command: [entrypoint.sh, health]
            timeoutSeconds: 5
          readinessProbe:
            exec:
              command: [entrypoint.sh, ready]
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data/ipfs-cluster
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 20Gi
