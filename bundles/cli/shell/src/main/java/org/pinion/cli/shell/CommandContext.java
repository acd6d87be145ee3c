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
package org.pinion.cli.shell;

import java.time.InstantSource;
import java.util.function.Supplier;
import org.pinion.cli.shell.transport.InProcessTransport;

/**
 * What all commands need of the peer. Each run opens its own services and transport, and closes them.
 *
 * @param services for completion and for the commands that only the shell has
 * @param transports for the commands that call endpoints
 * @param clock the peer's clock
 */
record CommandContext(Supplier<Services> services, Supplier<InProcessTransport> transports, InstantSource clock) {}
