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

# kubectl scale and a lower "replicas" would stop peers that have only copies, or the majority. Stopping all of them is allowed.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ipfs-cluster-scale-down
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [ipfs-cluster]
  # The policy applies in all namespaces, and a request to scale has no labels.
  matchConditions:
    - name: of-these-manifests
      expression: >-
        request.kind.kind == 'Scale'
        ? oldObject.status.?selector.orValue('').contains('app.kubernetes.io/name=ipfs-cluster')
        : oldObject.spec.selector.?matchLabels[?'app.kubernetes.io/name'].orValue('') == 'ipfs-cluster'
  variables:
    - name: wanted
      expression: object.?spec.?replicas.orValue(0)
    - name: drained
      expression: object.metadata.?annotations[?'pinion/drained'].orValue('')
  validations:
    # scale-down.sh gives the annotation a new value in the same request.
    - expression: >-
        variables.wanted == 0 || variables.wanted >= oldObject.?spec.?replicas.orValue(0)
        || !(variables.drained in ['', oldObject.metadata.?annotations[?'pinion/drained'].orValue('')])
      message: >-
        fewer replicas would stop peers that still hold content and count for the majority. Keep the present number,
        or run etc/deploy/kubernetes/scale-down.sh, which drains them first
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ipfs-cluster-scale-down
spec:
  policyName: ipfs-cluster-scale-down
  validationActions: [Deny]
