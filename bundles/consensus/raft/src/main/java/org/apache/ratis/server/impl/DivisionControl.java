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
package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/** The steps of a member for which Ratis has no public method. Thread-safe; methods wait for the engine's lock. */
public final class DivisionControl {
    private DivisionControl() {}

    /** Whether the newest configuration is the joint one of a change that has not ended. */
    public static boolean isChangingMembers(RaftServer.Division division) {
        return ((RaftServerImpl) division).getRaftConf().isTransitional();
    }

    /**
     * Lets a peer vote that Ratis has started as a bystander, because its log ends before or within its addition, or within its removal. The
     * others may be a step ahead, and then cannot elect a leader without it.
     */
    public static void startVoting(RaftServer.Division division) {
        synchronized (division) {
            if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
                return;
            }
            invoke(division, "startAsPeer", RaftPeerRole.class, RaftPeerRole.FOLLOWER);
        }
    }

    /**
     * Stops sending entries to former members. A leader that is elected during a removal completes it without doing that, and then fails to add
     * the same peer again.
     */
    public static void dropFormerFollowers(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (division) {
            RaftConfigurationImpl members = server.getRaftConf();
            server.getRole()
                    .getLeaderState()
                    .filter(leader -> members.isStable() && !leader.inStagingState())
                    .filter(leader -> leader.getLogAppenders()
                            .anyMatch(appender -> !members.containsInConf(appender.getFollowerId())))
                    .ifPresent(leader -> invoke(leader, "updateSenders", RaftConfigurationImpl.class, members));
        }
    }

    private static <T> void invoke(Object target, String privateMethod, Class<T> type, T argument) {
        try {
            Method method = target.getClass().getDeclaredMethod(privateMethod, type);
            method.setAccessible(true);
            method.invoke(target, argument);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the call of " + privateMethod + " in Ratis has failed", e);
        }
    }

    /**
     * Has a peer without a leader stand for election among other members, in a later term. The log stays as it is, and the winner's first entry
     * makes these members durable.
     *
     * @return false if there is a leader
     */
    public static boolean replaceMembers(RaftServer.Division division, List<RaftPeer> members, long term)
            throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (division) {
            ServerState state = server.getState();
            if (state.getLeaderId() != null) {
                return false;
            }
            var unused = server.changeToFollowerAndPersistMetadata(term, false, "recovery");
            long next = state.getLog().getNextIndex();
            state.truncate(next);
            state.setRaftConf(RaftConfigurationImpl.newBuilder()
                    .setConf(members)
                    .setLogEntryIndex(next)
                    .build());
            return true;
        }
    }
}
