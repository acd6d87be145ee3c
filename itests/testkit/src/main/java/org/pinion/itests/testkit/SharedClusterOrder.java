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
package org.pinion.itests.testkit;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/**
 * Runs the classes that use the same {@linkplain SharedClusters shared cluster} one after the other, so that it starts once and
 * ends when they are done. An idle test peer costs about 4% of a core. Classes keep their order otherwise.
 */
public final class SharedClusterOrder implements ClassOrderer {
    /** After the classes that also use the next cluster, and before those that use only that one. */
    private static final double LAST_USER_OFFSET = 0.75;

    /** The top-level classes that will run. JUnit shows them to an orderer, but not to an extension. */
    private static volatile List<Class<?>> planned = List.of();

    /** JUnit calls this if {@code junit.jupiter.testclass.order.default} names the class. */
    public SharedClusterOrder() {}

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors().sort(Comparator.comparingDouble(SharedClusterOrder::position));
        List<Class<?>> classes = context.getClassDescriptors().stream()
                .filter(testClass -> LongRun.isOn() || !testClass.isAnnotated(LongTest.class))
                .<Class<?>>map(ClassDescriptor::getTestClass)
                .toList();
        if (classes.stream().anyMatch(testClass -> testClass.getEnclosingClass() == null)) {
            planned = classes;
        }
    }

    /**
     * Whether no class after {@code finished} uses a shared peer, which can then be stopped. The users must run one after the other.
     *
     * @return false if this orderer has not ordered {@code finished}
     */
    public static boolean isLastUser(Class<?> finished, Predicate<Class<?>> usesThePeer) {
        List<Class<?>> classes = planned;
        int index = classes.indexOf(finished);
        return index >= 0 && classes.stream().skip(index + 1L).noneMatch(usesThePeer);
    }

    /**
     * A class with two clusters comes between the classes of either, unless it is the last user of both. The last user of a single
     * peer follows all clusters, whose classes may use that peer too.
     */
    private static double position(ClassDescriptor testClass) {
        IntStream kinds = testClass.findAnnotation(UsesSharedCluster.class).stream()
                .flatMap(uses -> Arrays.stream(uses.value()))
                .mapToInt(SharedClusters.Kind::ordinal);
        return testClass.isAnnotated(LastSharedUser.class)
                ? kinds.max().orElse(SharedClusters.Kind.values().length) + LAST_USER_OFFSET
                : kinds.average().orElse(-1);
    }
}
