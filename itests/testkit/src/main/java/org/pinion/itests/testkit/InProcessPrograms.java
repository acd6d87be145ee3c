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

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the distribution's command-line programs in the test's JVM, which saves about a second of CPU time for each command. They
 * are loaded from the distribution's own class path, apart from the test's classes. Thread-safe.
 */
final class InProcessPrograms {
    private static final Path DISTRIBUTION = Program.distribution();
    private static final ClassLoader LOADER = load();

    /** A program's entry point, which returns its exit code. */
    @FunctionalInterface
    private interface EntryPoint {
        Object run(PrintStream out, PrintStream err, Map<String, String> environment)
                throws ReflectiveOperationException;
    }

    private InProcessPrograms() {}

    private static ClassLoader load() {
        // The launcher script sets this property, from which the programs find the bundles and their schemas.
        System.setProperty("pinion.home", DISTRIBUTION.toString());
        try {
            URL classPath = DISTRIBUTION
                    .resolve("lib/programs/ipfs-cluster-service.jar")
                    .toUri()
                    .toURL();
            return new URLClassLoader(new URL[] {classPath}, ClassLoader.getPlatformClassLoader());
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs {@code ipfs-cluster-ctl} with an environment added to ours. The command must not read standard input. */
    static Program.Result ctl(Duration limit, Map<String, String> variables, String... arguments) {
        return run(limit, variables, arguments, (out, err, environment) -> {
            Class<?> ctl = LOADER.loadClass("org.pinion.cli.ctl.Ctl");
            Constructor<?> constructor =
                    ctl.getConstructor(PrintStream.class, PrintStream.class, Map.class, Clock.class, Path.class);
            Object program = constructor.newInstance(out, err, environment, Clock.systemUTC(), DISTRIBUTION);
            return ctl.getMethod("run", String[].class).invoke(program, (Object) arguments);
        });
    }

    /** Runs {@code ipfs-cluster-service} with an environment added to ours, and with empty input. */
    static Program.Result service(Map<String, String> variables, String... arguments) {
        return run(Program.LIMIT, variables, arguments, (out, err, environment) -> {
            Class<?> surroundings = LOADER.loadClass("org.pinion.cli.launcher.Surroundings");
            Constructor<?> constructor =
                    surroundings.getConstructor(InputStream.class, PrintStream.class, PrintStream.class, Map.class);
            Method main = LOADER.loadClass("org.pinion.cli.service.Main")
                    .getDeclaredMethod("run", surroundings, String[].class);
            main.setAccessible(true);
            return main.invoke(
                    null, constructor.newInstance(InputStream.nullInputStream(), out, err, environment), arguments);
        });
    }

    private static Program.Result run(
            Duration limit, Map<String, String> variables, String[] arguments, EntryPoint program) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.putAll(variables);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        FutureTask<Object> command = new FutureTask<>(
                () -> program.run(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), environment));
        // A thread of its own bounds the wait, and makes ServiceLoader search the distribution.
        Thread thread = new Thread(command, "pinion-test-command");
        thread.setContextClassLoader(LOADER);
        thread.setDaemon(true);
        thread.start();
        String name = Arrays.toString(arguments);
        try {
            int exitCode = (Integer) command.get(limit.toSeconds(), TimeUnit.SECONDS);
            return new Program.Result(exitCode, out.toString(UTF_8), err.toString(UTF_8));
        } catch (TimeoutException e) {
            AssertionError failure = new AssertionError("did not end within " + limit.toSeconds() + " s: " + name + "\n"
                    + out.toString(UTF_8) + err.toString(UTF_8));
            // The command's stack shows where it hangs.
            failure.setStackTrace(thread.getStackTrace());
            throw failure;
        } catch (ExecutionException e) {
            throw new AssertionError("crashed: " + name + "\n" + err.toString(UTF_8), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted: " + name, e);
        } finally {
            command.cancel(true);
        }
    }
}
