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
package org.pinion.spi.access.internal;

import org.pinion.spi.access.Caller;

/**
 * A change, or a refused request, for the {@link AuditLog}. No part of it may hold a secret.
 *
 * @param caller who asked
 * @param remote the client's address, or {@code local} for the shell
 * @param api the API, such as {@code restapi} or {@code shell}
 * @param action the name of the route or command, such as {@code Unpin}
 * @param target what it acted on, such as a CID or a user; empty if nothing
 * @param status the HTTP status of the result
 * @param message why it was refused, failed or done automatically; otherwise empty
 */
public record AuditEntry(
        Caller caller, String remote, String api, String action, String target, int status, String message) {}
