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
package org.pinion.supervision;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The place where the framework or Pinion has called a plugin's code, in the stack of a thread.
 *
 * @param entry the plugin's method that was called, at its current line
 * @param callers the frames below it
 */
record PluginFrame(StackTraceElement entry, List<StackTraceElement> callers) {
    private static final String OURS = "org.pinion.";
    private static final String FRAMEWORK = "org.apache.felix.framework.";
    private static final String COMPONENT_RUNTIME = "org.apache.felix.scr.";

    /**
     * The innermost call into a plugin. A plugin's own threads and tasks may run for ever, and so may a call that is back in Pinion's
     * code, for example to stream a response; neither counts.
     */
    static Optional<PluginFrame> find(List<StackTraceElement> stack, Predicate<String> isPluginClass) {
        int entry = -1;
        boolean isBackInPinion = false;
        for (int i = 0; i < stack.size(); i++) {
            String type = stack.get(i).getClassName();
            if (isPluginClass.test(type)) {
                entry = i;
            } else if (entry < 0) {
                isBackInPinion |= type.startsWith(OURS);
            } else if (isHost(type)) {
                PluginFrame frame = new PluginFrame(stack.get(entry), stack.subList(entry + 1, stack.size()));
                boolean isTask = type.startsWith(OURS + "exec.") || type.startsWith(OURS + "spi.exec.");
                if (frame.isLifecycle() || !(isTask || isBackInPinion)) {
                    return Optional.of(frame);
                }
                entry = -1;
                isBackInPinion = true;
            }
        }
        return Optional.empty();
    }

    private static boolean isHost(String type) {
        return type.startsWith(OURS) || type.startsWith(FRAMEWORK) || type.startsWith(COMPONENT_RUNTIME);
    }

    /** Whether this is a constructor, an activation, a deactivation or another callback of OSGi. */
    boolean isLifecycle() {
        return callers.stream()
                .map(StackTraceElement::getClassName)
                .filter(PluginFrame::isHost)
                .limit(1)
                .noneMatch(type -> type.startsWith(OURS));
    }

    /** Whether the component runtime is creating the component. */
    boolean isActivation() {
        return isLifecycle()
                && callers.stream()
                        .takeWhile(frame -> !frame.getClassName().startsWith(FRAMEWORK))
                        .anyMatch(frame -> frame.getMethodName().equals("createImplementationObject"));
    }

    /** Whether the thread holds a bundle's lock, without which that bundle cannot be uninstalled. */
    boolean locksBundle() {
        return callers.stream()
                .anyMatch(frame -> frame.getClassName().startsWith(FRAMEWORK)
                        && List.of("stopBundle", "activateBundle").contains(frame.getMethodName()));
    }

    /** Whether a later stack of the same thread is still in this method, with the same callers. */
    boolean isIn(List<StackTraceElement> stack) {
        int at = stack.size() - callers.size() - 1;
        return at >= 0
                && stack.get(at).getClassName().equals(entry.getClassName())
                && stack.get(at).getMethodName().equals(entry.getMethodName())
                && stack.subList(at + 1, stack.size()).equals(callers);
    }
}
