/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
/**
 * The cluster service. {@link org.pinion.cluster.ClusterService} only composes the packages below this one, each of
 * which owns one job.
 *
 * <p>A package uses only those that come before it in this list: {@code common}, {@code host}, {@code heartbeat},
 * {@code placement}, {@code pinning}, {@code status}, {@code membership}, {@code health}, {@code backup}. A package
 * with several services or background tasks assembles them in its {@code *Module} class. All classes log as
 * {@code org.pinion.cluster}.
 */
@NullMarked
package org.pinion.cluster;

import org.jspecify.annotations.NullMarked;
