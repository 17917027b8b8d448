using System.Diagnostics;
using System.Globalization;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Operator.Tests.Outputs.Page.Browsing;

/// <summary>Controls a headless browser through the DevTools protocol.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private readonly Process _process;
    private readonly DirectoryInfo _profile;
    private readonly ClientWebSocket _page = new();
    private int _sent;

    private Browser(Process process, DirectoryInfo profile) => (_process, _profile) = (process, profile);

    /// <summary>The folder to which <c>scripts/browser.sh</c> downloads the browser.</summary>
    public static string Folder => Checkout.File(".cache", "browser");

    private static string Program => Path.Combine(Folder, "chromium");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts the browser, or skips the test if the browser is not installed.</summary>
    public static async Task<Browser> StartAsync()
    {
        Assert.SkipUnless(File.Exists(Program), $"{Program} is missing. To download it, run make browser");
        var profile = Directory.CreateTempSubdirectory("browser-");
        var process = Process.Start(
            new ProcessStartInfo(Program)
            {
                ArgumentList =
                {
                    // Chromium's sandbox does not start in a container or as root. The tests load only the operator's own pages.
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--no-first-run",
                    "--hide-scrollbars",
                    "--remote-debugging-port=0",
                    $"--user-data-dir={profile.FullName}",
                    "about:blank",
                },
                RedirectStandardError = true,
            }
        )!;
        var browser = new Browser(process, profile);
        try
        {
            string? line;
            do
            {
                line = await process.StandardError.ReadLineAsync(Token) ?? throw new IOException("the browser ended before it listened");
            } while (!line.StartsWith("DevTools listening on ", StringComparison.Ordinal));

            // Keep reading standard error, because the browser blocks when the pipe is full.
            _ = process.StandardError.ReadToEndAsync(CancellationToken.None);
            using var client = new HttpClient();
            var address = new Uri(line["DevTools listening on ".Length..]);
            var pages = JsonNode.Parse(await client.GetStringAsync(new Uri($"http://{address.Authority}/json/list"), Token))!.AsArray();
            var page = pages.First(target => (string?)target!["type"] == "page")!;
            await browser._page.ConnectAsync(new((string)page["webSocketDebuggerUrl"]!), Token);
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    /// <param name="width">The viewport width in CSS pixels.</param>
    public async Task ShowAsync(Uri page, int width, int height, bool dark)
    {
        await SendAsync(
            "Emulation.setDeviceMetricsOverride",
            new()
            {
                ["width"] = width,
                ["height"] = height,
                ["deviceScaleFactor"] = 1,
                ["mobile"] = width < 600,
            }
        );
        await SendAsync(
            "Emulation.setEmulatedMedia",
            new()
            {
                ["features"] = new JsonArray(new JsonObject { ["name"] = "prefers-color-scheme", ["value"] = dark ? "dark" : "light" }),
            }
        );
        await SendAsync("Page.navigate", new() { ["url"] = page.ToString() });
        await UntilAsync($"location.href === {JsonSerializer.Serialize(page.ToString())} && document.readyState === 'complete'");
    }

    /// <summary>Evaluates a script in the page and returns its result. Awaits the result if it is a promise.</summary>
    public async Task<JsonNode?> EvaluateAsync(string script)
    {
        var response = await SendAsync(
            "Runtime.evaluate",
            new()
            {
                ["expression"] = script,
                ["awaitPromise"] = true,
                ["returnByValue"] = true,
            }
        );
        return response["exceptionDetails"] is { } error
            ? throw new InvalidOperationException(error.ToJsonString())
            : response["result"]!["value"];
    }

    public Task UntilAsync(string condition) =>
        GitOpsOperator.OperatorKit.Running.OperatorWorld.UntilAsync(
            async () => (bool?)await EvaluateAsync($"!!({condition})") == true,
            condition
        );

    /// <summary>Captures the whole page, including the content below the viewport.</summary>
    public async Task ScreenshotAsync(string path)
    {
        var response = await SendAsync("Page.captureScreenshot", new() { ["captureBeyondViewport"] = true });
        await File.WriteAllBytesAsync(path, Convert.FromBase64String((string)response["data"]!), Token);
    }

    public async ValueTask DisposeAsync()
    {
        _page.Dispose();
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        _profile.Delete(recursive: true);
    }

    private async Task<JsonNode> SendAsync(string method, JsonObject parameters)
    {
        var id = ++_sent;
        var command = new JsonObject
        {
            ["id"] = id,
            ["method"] = method,
            ["params"] = parameters,
        };
        await _page.SendAsync(JsonSerializer.SerializeToUtf8Bytes(command), WebSocketMessageType.Text, endOfMessage: true, Token);
        while (true)
        {
            using var message = new MemoryStream();
            var buffer = new byte[1 << 16];
            ValueWebSocketReceiveResult received;
            do
            {
                received = await _page.ReceiveAsync(buffer.AsMemory(), Token);
                message.Write(buffer, 0, received.Count);
            } while (!received.EndOfMessage);

            var response = JsonNode.Parse(message.ToArray())!;
            if ((int?)response["id"] == id)
            {
                return response["result"]
                    ?? throw new InvalidOperationException(string.Create(CultureInfo.InvariantCulture, $"{method}: {response["error"]}"));
            }
        }
    }
}
