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
package org.pinion.libp2p.api;

/**
 * What streams of one protocol carried since the host was opened.
 *
 * @param inBytes received
 * @param outBytes sent
 * @param inRate received lately, bytes per second
 * @param outRate sent lately, bytes per second
 * @param streams opened by either side
 * @param writes how often this side sent bytes; one write may have several messages
 */
public record Traffic(long inBytes, long outBytes, double inRate, double outRate, long streams, long writes) {}
