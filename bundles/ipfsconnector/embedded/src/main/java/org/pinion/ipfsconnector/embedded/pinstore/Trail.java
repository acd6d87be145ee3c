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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * The stack of a depth-first DAG walk: the ancestors of the current node, each with its remaining links. The links of
 * distant ancestors are dropped and reread when there are too many, which bounds memory. A node that does not fit on
 * the stack is deferred until the stack is empty, so a DAG of any depth can be walked. For one thread.
 */
public final class Trail {
    private static final int MAX_NODES = 100_000;
    private static final int MAX_LINKS = 50_000;

    private final Function<Cid, List<Cid>> reader;
    private final List<Node> nodes = new ArrayList<>();
    private final Deque<Node> deferred = new ArrayDeque<>();
    private int links;
    private int firstLoaded;

    /** The reader loads the links of a node again after they were dropped. */
    public Trail(Function<Cid, List<Cid>> reader) {
        this.reader = reader;
    }

    private static final class Node {
        final Step at;

        @Nullable
        List<Cid> links;

        int next;

        Node(Step at, @Nullable List<Cid> links) {
            this.at = at;
            this.links = links;
        }
    }

    /**
     * A link to follow.
     *
     * @param cid its target
     * @param depth the wanted levels below the target; negative for all
     * @param level the distance of the target from the root
     */
    public record Step(Cid cid, int depth, int level) {
        Step to(Cid child) {
            return new Step(child, depth < 0 ? depth : depth - 1, level + 1);
        }
    }

    /**
     * Pushes a node, so that its links are followed next.
     *
     * @throws ClusterException {@code TOO_LARGE} if neither the stack nor the queue of deferred nodes has space
     */
    public void enter(Step at, List<Cid> children) {
        if (children.isEmpty()) {
            return;
        }
        if (nodes.size() >= MAX_NODES) {
            if (deferred.size() >= MAX_NODES) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "more than " + MAX_NODES + " branches are deeper than " + MAX_NODES + " levels at " + at.cid());
            }
            deferred.add(new Node(at, null));
            return;
        }
        nodes.add(new Node(at, children));
        links += children.size();
        for (; links > MAX_LINKS && firstLoaded < nodes.size() - 1; firstLoaded++) {
            Node far = nodes.get(firstLoaded);
            if (far.links != null) {
                links -= far.links.size();
                far.links = null;
            }
        }
    }

    /** Returns the next link to follow, or null at the end of the walk. */
    public @Nullable Step next() {
        while (!nodes.isEmpty() || !deferred.isEmpty()) {
            if (nodes.isEmpty()) {
                nodes.add(deferred.remove());
            }
            Node node = nodes.get(nodes.size() - 1);
            List<Cid> children = node.links;
            if (children == null) {
                children = reader.apply(node.at.cid());
                node.links = children;
                links += children.size();
            }
            if (node.next < children.size()) {
                return node.at.to(children.get(node.next++));
            }
            links -= children.size();
            nodes.remove(nodes.size() - 1);
            firstLoaded = Math.min(firstLoaded, Math.max(nodes.size() - 1, 0));
        }
        return null;
    }
}
