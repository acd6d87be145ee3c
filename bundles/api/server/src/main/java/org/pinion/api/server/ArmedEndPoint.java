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
package org.pinion.api.server;

import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A socket that stays with the selector between requests. Jetty takes it out while a request is answered, and an answer from
 * another thread has to wake the selector to put it in again. Here it is taken out only when bytes come that nobody waits for.
 * So a reader may be told of bytes that it has read meanwhile. Any thread.
 */
class ArmedEndPoint extends SocketChannelEndPoint {
    private final Object lock = new Object();
    private volatile SelectionKey key;

    /** Whether the selector looks for bytes, or is about to. */
    private boolean armed;

    /** Whether somebody waits for bytes and has no turn yet. */
    private boolean awaited;

    ArmedEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
        super(channel, selector, key, scheduler);
        this.key = key;
    }

    @Override
    protected void needsFillInterest() {
        synchronized (lock) {
            awaited = true;
            if (armed) {
                return;
            }
            armed = true;
        }
        super.needsFillInterest();
    }

    @Override
    public @Nullable Runnable onSelected() {
        int ready = key.readyOps();
        Runnable task = super.onSelected();
        if ((ready & SelectionKey.OP_READ) == 0) {
            return task;
        }
        synchronized (lock) {
            armed = awaited;
            awaited = false;
            if (!armed) {
                return ready == SelectionKey.OP_READ ? null : task;
            }
        }
        super.needsFillInterest(); // before the selector hears that it was taken out
        return task;
    }

    @Override
    public void replaceKey(SelectionKey newKey) {
        key = newKey;
        super.replaceKey(newKey);
    }
}
