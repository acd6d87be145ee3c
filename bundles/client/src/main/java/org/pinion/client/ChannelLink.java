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
package org.pinion.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import org.pinion.common.http.wire.Link;

/** Adapts the channel of a caller's {@link Transport} to the HTTP stack, which does not depend on this package. */
record ChannelLink(Transport.Channel channel) implements Link {
    @Override
    public String host() {
        return channel.host();
    }

    @Override
    public String base() {
        return channel.base();
    }

    @Override
    public Map<String, String> headers() {
        return channel.headers();
    }

    @Override
    public InputStream in() throws IOException {
        return channel.in();
    }

    @Override
    public OutputStream out() throws IOException {
        return channel.out();
    }

    @Override
    public void readTimeout(Duration timeout) throws IOException {
        channel.readTimeout(timeout);
    }

    @Override
    public boolean keepsAlive() {
        return channel.keepsAlive();
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void abort() {
        channel.abort();
    }
}
