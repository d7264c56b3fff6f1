package io.flowcut.worker.review;

import io.flowcut.activities.objects.Rle;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.apache.commons.lang3.function.FailableRunnable;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Headless Chromium. Without chromium and chromedriver on the PATH the calling test is skipped, or fails when FLOWCUT_REQUIRE_SERVICES=1. */
final class Browser implements AutoCloseable {
    private final ChromeDriver driver;

    Browser() {
        ChromeOptions options = new ChromeOptions()
                .setBinary(program("chromium"))
                .addArguments(
                        "--headless",
                        "--window-size=1360,960",
                        "--disable-gpu",
                        "--disable-quic",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        options.setAcceptInsecureCerts(true);
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program("chromedriver"))
                        .build(),
                options);
    }

    /** Debian puts servers into /usr/sbin, which is not on the PATH of every user. */
    static File program(String name) {
        Optional<File> found = Stream.of(
                        (System.getenv("PATH") + File.pathSeparator + "/usr/sbin").split(File.pathSeparator))
                .map(folder -> new File(folder, name))
                .filter(File::canExecute)
                .findFirst();
        if (found.isEmpty() && "1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
            throw new IllegalStateException("FLOWCUT_REQUIRE_SERVICES=1 and no " + name + " on the PATH");
        }
        return found.orElseGet(() -> Assumptions.abort("skipped: no " + name + " on the PATH"));
    }

    void open(URI address) {
        driver.get(address.toString());
    }

    void reload() {
        driver.navigate().refresh();
    }

    void back() {
        driver.navigate().back();
    }

    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** The texts of the elements that are shown. */
    List<String> texts(String selector) {
        Object texts = run(
                "return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility()).map(e => e.textContent)",
                selector);
        return ((List<?>) texts).stream().map(String::valueOf).toList();
    }

    /** Waits until an element is shown that has a text. */
    void await(String selector, String text) throws Exception {
        Reviewed.await(
                selector + " to show " + text, () -> texts(selector).stream().anyMatch(one -> one.contains(text)));
    }

    void awaitCount(String selector, int count) throws Exception {
        Reviewed.await(count + " of " + selector, () -> texts(selector).size() == count);
    }

    void click(String selector) throws Exception {
        await(selector, "");
        driver.findElement(By.cssSelector(selector)).click();
    }

    /** Clicks twice as a slow hand does, so the page has answered the first click before the second comes. */
    void doubleClick(String selector, FailableRunnable<Exception> between) throws Exception {
        clickInARow(selector, 2, between);
    }

    /** Clicks several times so quickly that the browser counts the clicks as one gesture. */
    void clickInARow(String selector, int times, FailableRunnable<Exception> between) throws Exception {
        await(selector, "");
        List<?> middle = (List<?>) run("""
                const { x, y, width, height } = document.querySelector(arguments[0]).getBoundingClientRect();
                return [x + width / 2, y + height / 2]""", selector);
        clickAt(middle, 1);
        for (int count = 2; count <= times; count++) {
            between.run();
            clickAt(middle, count);
        }
    }

    private void clickAt(List<?> point, int count) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            driver.executeCdpCommand(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", point.get(0), "y", point.get(1), "button", "left", "clickCount", count));
        }
    }

    /** Holds the key of a letter until it has repeated a few times. */
    void hold(String letter) {
        for (int i = 0; i < 4; i++) {
            driver.executeCdpCommand(
                    "Input.dispatchKeyEvent",
                    Map.of("type", "keyDown", "key", letter, "text", letter, "autoRepeat", i > 0));
        }
        driver.executeCdpCommand("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", letter));
    }

    /** Opens a page in a second tab, works there, closes it and comes back. */
    void inAnotherTab(URI address, FailableRunnable<Exception> work) throws Exception {
        String first = driver.getWindowHandle();
        driver.switchTo().newWindow(WindowType.TAB);
        try {
            open(address);
            work.run();
        } finally {
            driver.close();
            driver.switchTo().window(first);
        }
    }

    /** Clicks the button or option whose text begins with some words, once it is shown and enabled. */
    void press(String words) throws Exception {
        String find = """
                const shown = (e) => (e.closest('select') ?? e).checkVisibility() && !e.disabled;
                return [...(document.querySelector('dialog[open]') ?? document).querySelectorAll('button, option')]
                  .find((e) => shown(e) && e.textContent.startsWith(arguments[0]))""";
        Reviewed.await("a control called " + words, () -> run(find, words) != null);
        ((WebElement) run(find, words)).click();
    }

    void downloadTo(Path folder) {
        driver.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", folder.toString()));
    }

    void choose(String list, String value) {
        driver.findElement(By.cssSelector(list + " option[value=" + value + "]"))
                .click();
    }

    /** Clicks a place of the player's frame, given in shares of its width and height. */
    void clickFrame(double x, double y, boolean shift) {
        WebElement canvas = driver.findElement(By.id("canvas"));
        Dimension size = canvas.getSize();
        Actions actions = new Actions(driver)
                .moveToElement(canvas, (int) ((x - 0.5) * size.getWidth()), (int) ((y - 0.5) * size.getHeight()));
        (shift ? actions.keyDown(Keys.SHIFT).click().keyUp(Keys.SHIFT) : actions.click()).perform();
    }

    /** Drags over the player's frame between two places, given in shares of its width and height. */
    void dragInFrame(double x, double y, double toX, double toY) {
        WebElement canvas = driver.findElement(By.id("canvas"));
        Dimension size = canvas.getSize();
        new Actions(driver)
                .moveToElement(canvas, (int) ((x - 0.5) * size.getWidth()), (int) ((y - 0.5) * size.getHeight()))
                .clickAndHold()
                .moveByOffset((int) ((toX - x) * size.getWidth()), (int) ((toY - y) * size.getHeight()))
                .release()
                .perform();
    }

    /** Drags the box of a mask. */
    void box(Rle mask) {
        Place box = Place.of(mask.box(), mask.width(), mask.height());
        dragInFrame(box.x(), box.y(), box.x() + box.width(), box.y() + box.height());
    }

    void typeWithControl(CharSequence key) {
        new Actions(driver)
                .keyDown(Keys.CONTROL)
                .sendKeys(key)
                .keyUp(Keys.CONTROL)
                .perform();
    }

    void type(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    void typeWithShift(CharSequence key) {
        new Actions(driver).keyDown(Keys.SHIFT).sendKeys(key).keyUp(Keys.SHIFT).perform();
    }

    /** Lets the server answer the next request of a kind, and makes the page believe that the connection has failed. */
    void loseReplyTo(String name) {
        run("""
                const ask = fetch;
                window.fetch = async (url, options) => {
                  const response = await ask(url, options);
                  if (url !== 'api/' + arguments[0]) return response;
                  window.fetch = ask;
                  throw new TypeError('Failed to fetch');
                };""", name);
    }

    /** Exceptions and violations of the content policy since the last call. Refused requests are not among them. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().equals(Level.SEVERE))
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource"))
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
