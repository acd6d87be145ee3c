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
package org.pinion.ipld.dag.walk;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;

/**
 * The stack of a depth-first traversal: the ancestors of the current block, each with the links that are still to be
 * followed. The caller takes links with {@link #next}, reads their blocks and passes the children to {@link #enter}. It
 * may enter a block long after taking its link, so it can fetch many blocks concurrently. {@link DagWalker} is that loop
 * for blocks that are read one at a time. For one thread.
 *
 * @param <L> the caller's representation of a link
 */
public final class DagTraversal<L extends DagTraversal.Link> {
    private static final int MAX_FRAMES = 100_000;
    private static final int MAX_RELOADABLE_LINKS = 50_000;
    private static final int MAX_PENDING_LINKS = 1_000_000;

    private final @Nullable Function<L, List<L>> reload;
    private final List<Frame<L>> stack = new ArrayList<>();
    private final Deque<Frame<L>> deferred = new ArrayDeque<>();
    private int loadedLinks;
    private long pendingLinks;

    /** The frames below this index have no links in memory. */
    private int firstLoaded;

    /** A link to follow, with whatever the caller needs to know about it. */
    public interface Link {
        /** The target of the link. */
        Cid cid();
    }

    private static final class Frame<T> {
        final T block;

        @Nullable
        List<T> children;

        int next;

        Frame(T block, @Nullable List<T> children) {
            this.block = block;
            this.children = children;
        }
    }

    private DagTraversal(@Nullable Function<L, List<L>> reload) {
        this.reload = reload;
    }

    /**
     * A traversal in strict depth-first order that needs each block once. It refuses a DAG of more than
     * {@link DagLinks#MAX_DEPTH} levels, and more than 1,000,000 pending links.
     */
    public static <L extends Link> DagTraversal<L> inMemory() {
        return new DagTraversal<>(null);
    }

    /**
     * A traversal of stored blocks, for DAGs of any width and depth. Beyond 50,000 links it drops those of distant
     * ancestors and reloads them later. A block that does not fit on the stack is deferred until the stack is empty.
     *
     * @param reload returns the children of a block that was entered before; {@link #next} throws what it throws
     */
    public static <L extends Link> DagTraversal<L> reloading(Function<L, List<L>> reload) {
        return new DagTraversal<>(reload);
    }

    /**
     * Descends into a block: its children come next.
     *
     * @throws DagWalkException if a limit is exceeded; a {@link #reloading} traversal can continue without this block
     */
    public void enter(L block, List<L> children) {
        if (children.isEmpty()) {
            return;
        }
        if (reload == null) {
            checkLimits(block.cid(), pendingLinks + children.size());
        } else if (stack.size() >= MAX_FRAMES) {
            defer(block);
            return;
        }
        stack.add(new Frame<>(block, children));
        loadedLinks += children.size();
        pendingLinks += children.size();
        if (reload != null) {
            dropDistantLinks();
        }
    }

    private void checkLimits(Cid cid, long pending) {
        if (stack.size() + 1 >= DagLinks.MAX_DEPTH) {
            throw new DagWalkException(
                    "the DAG is deeper than the limit of " + DagLinks.MAX_DEPTH + " levels at block " + cid);
        }
        if (pending > MAX_PENDING_LINKS) {
            throw new DagWalkException("the blocks above " + cid + " have more than " + MAX_PENDING_LINKS
                    + " links left to follow, which is more than one request may keep in memory; ask for its parts");
        }
    }

    private void defer(L block) {
        if (deferred.size() >= MAX_FRAMES) {
            throw new DagWalkException("more than " + MAX_FRAMES + " branches are deeper than " + MAX_FRAMES
                    + " levels at " + block.cid());
        }
        deferred.add(new Frame<>(block, null));
    }

    private void dropDistantLinks() {
        for (; loadedLinks > MAX_RELOADABLE_LINKS && firstLoaded < stack.size() - 1; firstLoaded++) {
            Frame<L> distant = stack.get(firstLoaded);
            if (distant.children != null) {
                loadedLinks -= distant.children.size();
                distant.children = null;
            }
        }
    }

    /** The next link to follow, or null if there is none until another block is entered. */
    public @Nullable L next() {
        while (!stack.isEmpty() || !deferred.isEmpty()) {
            if (stack.isEmpty()) {
                stack.add(deferred.remove());
            }
            Frame<L> top = stack.get(stack.size() - 1);
            List<L> children = top.children;
            if (children == null) {
                children = Objects.requireNonNull(reload).apply(top.block);
                top.children = children;
                loadedLinks += children.size();
            }
            if (top.next < children.size()) {
                pendingLinks--;
                return children.get(top.next++);
            }
            loadedLinks -= children.size();
            stack.remove(stack.size() - 1);
            firstLoaded = Math.min(firstLoaded, Math.max(stack.size() - 1, 0));
        }
        return null;
    }
}
