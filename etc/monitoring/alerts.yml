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

# For Prometheus; every peer is a target of job "pinion". docs/operate/monitoring.md says how.
groups:
  - name: pinion
    rules:
      - alert: PinionPeerDown
        expr: up{job="pinion"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: A peer does not answer
          description: '{{ $labels.instance }} has not answered for 2 minutes. Look whether its process runs; its log ends with the reason.'
      - alert: PinionPeerNotReady
        expr: pinion_ready == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A peer cannot do its work
          description: 'ipfs-cluster-ctl health components on {{ $labels.instance }} names what is missing.'
      - alert: PinionPeersMissing
        expr: pinion_peers < max_over_time(pinion_peers[1d])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A peer sees fewer peers than yesterday
          description: '{{ $labels.instance }} hears of {{ $value }} peers. ipfs-cluster-ctl peers ls shows who is away.'
      - alert: PinionProblem
        expr: pinion_problems > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A peer says that something is wrong
          description: '{{ $labels.code }} on {{ $labels.instance }}. ipfs-cluster-ctl health cluster says what to do.'
      - alert: PinionPinErrors
        expr: ipfscluster_pins_pin_error > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Pins fail
          description: '{{ $value }} pins fail on {{ $labels.instance }}. ipfs-cluster-ctl status --filter pin_error names the reasons.'
      - alert: PinionPinsWait
        expr: ipfscluster_pins_pin_queued > 0 and deriv(ipfscluster_pins_pin_queued[30m]) >= 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The queue of pins does not get shorter
          description: '{{ $value }} pins wait on {{ $labels.instance }}.'
      - alert: PinionDiskSoonFull
        expr: predict_linear(pinion_datastore_available_bytes[6h], 86400) < 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A disk will be full within a day
          description: '{{ $labels.instance }} will have no room for new content.'
      - alert: PinionWorkRefused
        expr: increase(pinion_work_refused_total[10m]) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: A peer is asked for more than it can do
          description: 'Tasks of {{ $labels.name }} did not fit on {{ $labels.instance }}.'
