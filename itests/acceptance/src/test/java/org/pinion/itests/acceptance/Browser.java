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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WrapsElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.pinion.itests.testkit.Await;

/** A real Chromium without a window, with files of its own, and the console of a peer in it. */
final class Browser implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final int MAX_LOOKUPS = 20;

    private final ChromeDriver driver;
    private final Path downloads;
    private String console = "";

    /** Whether this machine has Chromium and its driver. */
    static boolean isThere() {
        return program("chromium").isPresent() && program("chromedriver").isPresent();
    }

    private static Optional<File> program(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> new File(folder, name))
                .filter(File::canExecute)
                .findFirst();
    }

    /** Starts one that keeps everything in {@code folder}, with further command-line switches. */
    Browser(Path folder, String... switches) {
        downloads = folder.resolve("downloads");
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions()
                .setBinary(program("chromium").orElseThrow())
                .setExperimentalOption("prefs", Map.of("download.default_directory", downloads.toString()));
        options.setCapability("goog:loggingPrefs", logs);
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                // Without a GPU, animations cost CPU time that the peers need.
                "--force-prefers-reduced-motion",
                "--disable-features=SpareRendererForSitePerProcess",
                "--window-size=1360,900",
                "--user-data-dir=" + folder.resolve("profile"));
        options.addArguments(switches);
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program("chromedriver").orElseThrow())
                        .usingAnyFreePort()
                        .build(),
                options);
    }

    ChromeDriver driver() {
        return driver;
    }

    /** Opens the console of the peer at a port as a new page; a sign-in is kept. */
    void open(int port, String view) {
        open("http://127.0.0.1:" + port, view);
    }

    /** The same for the REST API at a URL without a slash at its end. */
    void open(String api, String view) {
        console = api + "/ui";
        driver.get("about:blank");
        show(view);
    }

    /** Goes to a view. */
    void show(String view) {
        driver.get(console + "#/" + view);
    }

    /** Drops a file or folder of this machine onto the page, in the moment in which the pointer enters another element. */
    void drop(Path path) {
        Map<String, Object> data =
                Map.of("items", List.of(), "files", List.of(path.toString()), "dragOperationsMask", 1);
        for (String type : List.of("dragEnter", "dragOver", "drop")) {
            int x = type.equals("drop") ? 300 : 5;
            driver.executeCdpCommand("Input.dispatchDragEvent", Map.of("type", type, "x", x, "y", 300, "data", data));
        }
    }

    void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    /** The element, as soon as it is there and visible. */
    WebElement find(String css) {
        return awaitShown(css + " is shown", By.cssSelector(css));
    }

    /** The button with that text or name, as soon as it is there. */
    WebElement control(String name) {
        String path = "//*[self::button or self::a][normalize-space(.)='" + name + "' or @aria-label='" + name + "']";
        return awaitShown(name + " can be used", By.xpath(path));
    }

    /** Views replace their elements whenever data arrives, so the element is looked up again if it is gone when it is used. */
    private WebElement awaitShown(String what, By by) {
        AtomicReference<WebElement> current = new AtomicReference<>(locate(what, by));
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == WrapsElement.class) {
                return current.get();
            }
            for (int attempt = 1; ; attempt++) {
                try {
                    return method.invoke(current.get(), arguments);
                } catch (InvocationTargetException e) {
                    if (!(e.getCause() instanceof StaleElementReferenceException) || attempt == MAX_LOOKUPS) {
                        throw e.getCause();
                    }
                    current.set(locate(what, by));
                }
            }
        };
        return (WebElement) Proxy.newProxyInstance(
                Browser.class.getClassLoader(), new Class<?>[] {WebElement.class, WrapsElement.class}, handler);
    }

    private WebElement locate(String what, By by) {
        List<WebElement> found = new ArrayList<>();
        await(what, () -> found.addAll(shown(by)) ? "" : "not there");
        return found.get(0);
    }

    private List<WebElement> shown(By by) {
        return driver.findElements(by).stream().filter(WebElement::isDisplayed).toList();
    }

    /** Waits until an element has a text. */
    void awaitText(String css, String text) {
        await(css + " says " + text, () -> {
            String all = String.join(
                    "\n",
                    driver.findElements(By.cssSelector(css)).stream()
                            .map(WebElement::getText)
                            .toList());
            return all.contains(text) ? "" : "it says \"" + all + "\"";
        });
    }

    void await(String what, Await.Condition condition) {
        Await.until(what, LIMIT, condition, () -> "the page: " + run("return document.body.innerText"));
    }

    /** Runs a script in the page, as people do in its console. */
    Object run(String script, Object... arguments) {
        return Objects.requireNonNullElse(driver.executeScript(script, arguments), "");
    }

    /** What the page's scripts hold, without garbage. */
    long heapBytes() {
        driver.executeCdpCommand("HeapProfiler.collectGarbage", Map.of());
        return ((Number) driver.executeCdpCommand("Runtime.getHeapUsage", Map.of())
                        .get("usedSize"))
                .longValue();
    }

    /** The file that the page saved under that name. */
    String downloaded(String name) throws Exception {
        Path file = downloads.resolve(name);
        await(file + " is saved", () -> Files.exists(file) && Files.size(file) > 0 ? "" : "not there");
        return Files.readString(file);
    }

    /** What the page complained of since the last call, for example what its security policy refused. */
    List<String> complaints() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Nothing was asked of any other host. */
    void assertAskedNobodyElse() {
        assertThat((List<?>) run("return performance.getEntriesByType('resource').map((one) => one.name)"))
                .isNotEmpty()
                .allSatisfy(address -> assertThat(address.toString())
                        .startsWith(console.substring(0, console.length() - "/ui".length())));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
