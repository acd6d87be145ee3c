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
package org.pinion.config;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;

/** As much of a framework and of Config Admin as this bundle touches, in one thread. */
public final class FakeFramework {
    private final Map<String, String> properties = new HashMap<>();
    private final List<Registered> registered = new ArrayList<>();
    private final Map<String, Hashtable<String, Object>> configurations = new TreeMap<>();
    private final List<String> changes = new ArrayList<>();
    private boolean stopped;

    private record Registered(Class<?> type, Object service) {}

    @SuppressWarnings("unchecked")
    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return (T) Proxy.newProxyInstance(FakeFramework.class.getClassLoader(), new Class<?>[] {type}, handler);
    }

    void property(String name, String value) {
        properties.put(name, value);
    }

    boolean stopped() {
        return stopped;
    }

    List<Object> services() {
        return registered.stream().map(Registered::service).toList();
    }

    <T> T service(Class<T> type) {
        return registered.stream()
                .filter(one -> one.type().equals(type))
                .map(one -> type.cast(one.service()))
                .findFirst()
                .orElseThrow();
    }

    public Map<String, Hashtable<String, Object>> configurations() {
        return configurations;
    }

    void put(String pid, Map<String, Object> values) {
        configurations.put(pid, new Hashtable<>(values));
    }

    /** What a shell command does: one value, then the event. */
    public void update(String pid, String key, Object value) {
        configurations.get(pid).put(key, value);
        changed(pid);
    }

    /** What a shell command does: takes a configuration away, then the event. */
    public void delete(String pid) {
        configurations.remove(pid);
        tell(pid, ConfigurationEvent.CM_DELETED);
    }

    private void changed(String pid) {
        changes.add(pid);
        tell(pid, ConfigurationEvent.CM_UPDATED);
    }

    private void tell(String pid, int type) {
        ConfigurationEvent event = new ConfigurationEvent(proxyReference(), type, null, pid);
        List.copyOf(registered).stream()
                .filter(one -> one.service() instanceof ConfigurationListener)
                .forEach(one -> ((ConfigurationListener) one.service()).configurationEvent(event));
    }

    /** PIDs in the order of their changes. */
    public List<String> changes() {
        return changes;
    }

    @SuppressWarnings("unchecked")
    private static ServiceReference<ConfigurationAdmin> proxyReference() {
        return proxy(ServiceReference.class, (self, method, arguments) -> null);
    }

    public BundleContext context() {
        return proxy(BundleContext.class, (self, method, arguments) -> switch (method.getName()) {
            case "getProperty" -> properties.get((String) arguments[0]);
            case "registerService" -> register((Class<?>) arguments[0], arguments[1]);
            case "getBundle" -> systemBundle();
            case "getBundles" -> new Bundle[0];
            case "addBundleListener", "removeBundleListener" -> null;
            case "getServiceReference", "getAllServiceReferences", "addServiceListener", "removeServiceListener" ->
                null;
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private Bundle systemBundle() {
        return proxy(Bundle.class, (self, method, arguments) -> {
            stopped |= method.getName().equals("stop");
            return null;
        });
    }

    private ServiceRegistration<?> register(Class<?> type, Object service) {
        Registered one = new Registered(type, service);
        registered.add(one);
        return proxy(ServiceRegistration.class, (self, method, arguments) -> {
            if (method.getName().equals("unregister")) {
                registered.removeIf(other -> other == one);
            }
            return null;
        });
    }

    public ConfigurationAdmin admin() {
        return proxy(ConfigurationAdmin.class, (self, method, arguments) -> switch (method.getName()) {
            case "getConfiguration" -> configuration((String) arguments[0]);
            case "listConfigurations" ->
                List.copyOf(configurations.keySet()).stream()
                        .filter(pid -> configurations.get(pid).containsKey("pinion.section"))
                        .map(this::configuration)
                        .toArray(Configuration[]::new);
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private Configuration configuration(String pid) {
        return proxy(Configuration.class, (self, method, arguments) -> switch (method.getName()) {
            case "getPid" -> pid;
            case "getProperties" -> configurations.get(pid);
            case "delete" -> {
                delete(pid);
                yield null;
            }
            case "update" -> {
                replace(pid, (Dictionary<?, ?>) arguments[0]);
                yield null;
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private void replace(String pid, Dictionary<?, ?> values) {
        Hashtable<String, Object> copy = new Hashtable<>();
        for (var names = values.keys(); names.hasMoreElements(); ) {
            Object name = names.nextElement();
            copy.put((String) name, values.get(name));
        }
        Set<String> distinct = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        if (!copy.keySet().stream().allMatch(distinct::add)) {
            // As Configuration.update specifies.
            throw new IllegalArgumentException("case variants of the same key");
        }
        configurations.put(pid, copy);
        changed(pid);
    }
}
