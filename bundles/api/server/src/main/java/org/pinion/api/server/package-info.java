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
 * Serves every {@code HttpApi}; this is the only bundle that uses Jetty's server. This package owns the components and
 * the life cycle of servers: opening, sharing, replacing and draining them.
 *
 * <p>A request arrives through {@code transport} and {@code tls}. Then {@code dispatch} finds its API and route and
 * checks it with {@code auth}, the route responds through {@code exchange}, and {@code requestlog} records it.
 */
@NullMarked
package org.pinion.api.server;

import org.jspecify.annotations.NullMarked;
