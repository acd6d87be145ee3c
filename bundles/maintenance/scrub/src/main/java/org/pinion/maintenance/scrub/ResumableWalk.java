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
package org.pinion.maintenance.scrub;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * A depth-first walk of one pin whose position can be stored: the ancestors of the next block, each with the index of its
 * next link. Links are not stored, but read again from their blocks. For one thread.
 */
final class ResumableWalk {
    /** A deeper walk resumes at this level, and repeats the part below it. */
    private static final int MAX_STORED_FRAMES = 1024;

    private static final int MAX_LOADED_LINKS = 50_000;

    private final Step root;
    private final Instant started;
    private final List<Frame> stack = new ArrayList<>();
    private boolean rootVisited;
    private boolean complete = true;
    private int loadedLinks;

    /** The frames below this index have no links in memory. */
    private int firstLoaded;

    /** A block, with the number of levels below it that the pin holds; negative for all. */
    record Step(Cid cid, int depth) {}

    private static final class Frame {
        final Step block;
        int next;

        @Nullable
        List<Cid> links;

        Frame(Step block, int next) {
            this.block = block;
            this.next = next;
        }
    }

    ResumableWalk(Cid root, int depth, Instant started) {
        this.root = new Step(root, depth);
        this.started = started;
    }

    Step root() {
        return root;
    }

    Instant started() {
        return started;
    }

    /** Whether every block so far was intact or has been repaired. */
    boolean isComplete() {
        return complete;
    }

    void markIncomplete() {
        complete = false;
    }

    /**
     * The next block, which stays the next one until {@link #advance}; null at the end.
     *
     * @param reload returns the links of an ancestor; none if it can no longer be read
     */
    @Nullable
    Step peek(Function<Step, List<Cid>> reload) {
        if (!rootVisited) {
            return root;
        }
        while (!stack.isEmpty()) {
            Frame top = top();
            List<Cid> links = top.links;
            if (links == null) {
                links = reload.apply(top.block);
                load(top, links);
            }
            if (top.next < links.size()) {
                return new Step(links.get(top.next), Math.max(top.block.depth() - 1, -1));
            }
            pop();
        }
        return null;
    }

    /** The sibling before the next block, whose sub-DAG has been walked; null if there is none. */
    @Nullable
    Step lastSibling() {
        List<Cid> links = stack.isEmpty() ? null : top().links;
        return links == null || top().next == 0
                ? null
                : new Step(links.get(top().next - 1), Math.max(top().block.depth() - 1, -1));
    }

    /** Passes the block that {@link #peek} returned, and descends into its links. */
    void advance(Step block, List<Cid> links) {
        if (rootVisited) {
            Frame parent = top();
            // A parent without further links is not needed again, so a chain of any length takes one frame.
            if (++parent.next == Objects.requireNonNull(parent.links).size()) {
                pop();
            }
        }
        rootVisited = true;
        if (!links.isEmpty()) {
            if (stack.size() >= DagLinks.MAX_DEPTH) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE, "it is deeper than the limit of " + DagLinks.MAX_DEPTH + " levels");
            }
            stack.add(new Frame(block, 0));
            load(top(), links);
        }
    }

    private Frame top() {
        return stack.get(stack.size() - 1);
    }

    private void load(Frame top, List<Cid> links) {
        top.links = links;
        loadedLinks += links.size();
        for (; loadedLinks > MAX_LOADED_LINKS && firstLoaded < stack.size() - 1; firstLoaded++) {
            unload(stack.get(firstLoaded));
        }
    }

    private void unload(Frame frame) {
        List<Cid> links = frame.links;
        loadedLinks -= links == null ? 0 : links.size();
        frame.links = null;
    }

    private void pop() {
        unload(stack.remove(stack.size() - 1));
        firstLoaded = Math.min(firstLoaded, Math.max(stack.size() - 1, 0));
    }

    void write(DataOutput out) throws IOException {
        ScrubRows.writeCid(out, root.cid());
        out.writeInt(root.depth());
        out.writeLong(started.toEpochMilli());
        out.writeBoolean(rootVisited);
        out.writeBoolean(complete);
        int stored = Math.min(stack.size(), MAX_STORED_FRAMES);
        out.writeInt(stored);
        for (int i = 0; i < stored; i++) {
            Frame frame = stack.get(i);
            boolean cutBelow = i == stored - 1 && stored < stack.size();
            ScrubRows.writeCid(out, frame.block.cid());
            out.writeInt(frame.block.depth());
            out.writeInt(cutBelow ? frame.next - 1 : frame.next);
        }
    }

    static ResumableWalk read(DataInput in) throws IOException {
        ResumableWalk walk = new ResumableWalk(cid(in), in.readInt(), Instant.ofEpochMilli(in.readLong()));
        walk.rootVisited = in.readBoolean();
        walk.complete = in.readBoolean();
        for (int left = in.readInt(); left > 0; left--) {
            walk.stack.add(new Frame(new Step(cid(in), in.readInt()), in.readInt()));
        }
        return walk;
    }

    private static Cid cid(DataInput in) throws IOException {
        Cid cid = ScrubRows.readCid(in);
        if (cid == null) {
            throw new IOException("a CID is missing");
        }
        return cid;
    }
}
