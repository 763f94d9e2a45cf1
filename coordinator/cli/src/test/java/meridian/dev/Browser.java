package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/// Headless Chromium, operated by keyboard only.
final class Browser implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int TABS_MAX = 60;

  private final ChromeDriver driver;

  Browser() {
    var options =
        new ChromeOptions()
            .setBinary(program("chromium"))
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox");
    }
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .build(),
            options);
    driver.manage().timeouts().implicitlyWait(TIMEOUT);
  }

  private static File program(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(folder -> new File(folder, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseGet(() -> abort(name + " is not on PATH"));
  }

  void open(String url) {
    emulate(1280, "light");
    driver.get(url);
  }

  void reload() {
    driver.navigate().refresh();
  }

  void emulate(int width, String scheme) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  /// Activates a button or link, once it exists.
  void press(String label) {
    control(label).sendKeys(Keys.ENTER);
  }

  void type(String field, String text) {
    driver.findElement(By.name(field)).sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text);
  }

  /// Activates a button twice, as a double click does.
  void pressTwice(String label) {
    control(label).sendKeys(Keys.ENTER, Keys.ENTER);
  }

  private WebElement control(String label) {
    return driver.findElement(
        By.xpath("(//button | //a | //summary)[contains(., '" + label + "')]"));
  }

  void logIn(String user, String secret) throws InterruptedException {
    await("#login", "Log in");
    type("user", user);
    type("secret", secret);
    press("Log in");
  }

  /// Presses Tab until the focus is on an element, as someone without a mouse has to.
  void tabTo(String selector) {
    for (int tabs = 0; !hasFocus(selector); tabs++) {
      assertTrue(tabs < TABS_MAX, "Tab does not reach " + selector);
      keys(Keys.TAB);
    }
  }

  boolean hasFocus(String selector) {
    return Boolean.TRUE.equals(
        driver.executeScript("return document.activeElement.matches(arguments[0])", selector));
  }

  /// Sends keys to the element that has the focus.
  void keys(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /// Counts the finished calls of a path of the console's API.
  long calls(String path) {
    return Long.parseLong(
        String.valueOf(
            driver.executeScript(
                "return performance.getEntriesByName(new URL('api/' + arguments[0], location).href).length",
                path)));
  }

  void allowClipboardAndDownloads(Path folder) {
    driver.executeCdpCommand(
        "Browser.grantPermissions",
        Map.of("permissions", List.of("clipboardReadWrite", "clipboardSanitizedWrite")));
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", folder.toString()));
  }

  void awaitClipboard(String text) throws InterruptedException {
    await(
        () -> String.valueOf(driver.executeScript("return navigator.clipboard.readText()")),
        "^" + Pattern.quote(text) + "$");
  }

  /// The browser gives a download its name once it is complete.
  void awaitDownload(Path file) throws InterruptedException {
    await(() -> file + (Files.exists(file) ? " exists" : " is missing"), " exists$");
  }

  /// The text of an element, with spaces between cells; empty if it is hidden.
  String text(String selector) {
    return String.valueOf(
            driver.executeScript(
                "const e = document.querySelector(arguments[0]); return e?.checkVisibility() ? e.innerText : ''",
                selector))
        .replaceAll("\\h+", " ");
  }

  void await(String selector, String regex) throws InterruptedException {
    await(() -> text(selector), regex);
  }

  void awaitNoOverflow() throws InterruptedException {
    await(
        () ->
            "overflow "
                + driver.executeScript(
                    "const e = document.documentElement; return e.scrollWidth - e.clientWidth"),
        "overflow 0");
  }

  private void await(Supplier<String> text, String regex) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!Pattern.compile(regex).matcher(text.get()).find()) {
      assertTrue(
          System.nanoTime() < deadline,
          () -> "no '%s' in '%s'%n%s%n%s".formatted(regex, text.get(), text("body"), errors()));
      Thread.sleep(200);
    }
  }

  /// Script errors and policy violations.
  List<String> errors() {
    return driver.manage().logs().get("browser").getAll().stream()
        .filter(entry -> entry.getLevel().equals(Level.SEVERE))
        .map(LogEntry::getMessage)
        .filter(message -> !message.contains("/api/"))
        .toList();
  }

  /// Saves a picture if `-Dmeridian.screenshots` names a directory.
  void screenshot(String name) throws IOException {
    String folder = System.getProperty("meridian.screenshots", "");
    if (!folder.isEmpty()) {
      Files.write(Path.of(folder, name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }
  }

  @Override
  public void close() {
    driver.quit();
  }
}
