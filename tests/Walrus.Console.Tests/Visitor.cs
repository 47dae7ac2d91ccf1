using System.Collections.Concurrent;
using System.Text.Json;
using Deque.AxeCore.Commons;
using PuppeteerSharp;
using PuppeteerSharp.Input;
using Walrus.Testing.Processes;

namespace Walrus.Console.Tests;

/// <summary>
/// Somebody who looks at the console. At the end, nothing may have been asked of anybody else, and no script may have failed.
/// </summary>
internal sealed class Visitor : IAsyncDisposable
{
    /// <summary>Notifications disappear after a few seconds, so the page records them for a test that looks too late.</summary>
    private const string RecordNotifications = """
        window.notifications = new Set();
        new MutationObserver(() => {
            for (const one of document.querySelectorAll('.told:not(.gone), [role=alert]:not(.gone)')) {
                notifications.add(one.textContent);
            }
        }).observe(document, { subtree: true, childList: true, characterData: true });
        """;

    /// <summary>An open dialog blocks the rest of the page, as it does for a user.</summary>
    private const string TryClick = """
        (selector, text) => {
            const scope = document.querySelector('dialog[open]') ?? document;
            const target = [...scope.querySelectorAll(selector)].find(one => one.innerText.includes(text));
            target?.click();
            return target !== undefined;
        }
        """;

    private static readonly string Axe = new BundledAxeScriptProvider().GetScript();

    private readonly IBrowserContext _context;
    private readonly Uri _console;
    private readonly ConcurrentQueue<string> _problems = new();

    private Visitor(IBrowserContext context, IPage page, Uri console)
    {
        _context = context;
        _console = console;
        Page = page;
        page.Request += (_, asked) =>
        {
            // The browser's own icons.
            if (!asked.Request.Url.StartsWith(console.ToString(), StringComparison.Ordinal)
                && Provider?.IsBaseOf(new Uri(asked.Request.Url)) != true
                && !asked.Request.Url.StartsWith("data:", StringComparison.Ordinal))
            {
                _problems.Enqueue($"asked for {asked.Request.Url}");
            }
        };
        page.PageError += (_, failed) => _problems.Enqueue(failed.Message);
        page.Dialog += (_, shown) => _problems.Enqueue($"a script said {shown.Dialog.Message}");
    }

    public IPage Page { get; }

    /// <summary>The identity provider, which is the only other site that the browser may visit.</summary>
    public Uri? Provider { get; set; }

    public static async Task<Visitor> OpenAsync(IBrowser browser, Uri console, string path, bool isDark, int width)
    {
        IBrowserContext context = await browser.CreateBrowserContextAsync();
        IPage page = await context.NewPageAsync();
        page.DefaultNavigationTimeout = (int)Wait.Timeout.TotalMilliseconds;
        await page.EvaluateExpressionOnNewDocumentAsync(RecordNotifications);
        Visitor visitor = new(context, page, console);
        await page.SetViewportAsync(new ViewPortOptions { Width = width, Height = 860 });
        await page.EmulateMediaFeaturesAsync(
            [new MediaFeatureValue { MediaFeature = MediaFeature.PrefersColorScheme, Value = isDark ? "dark" : "light" }]);
        await visitor.GoAsync(path);
        return visitor;
    }

    public Task GoAsync(string path) => Page.GoToAsync(new Uri(_console, path).ToString());

    /// <summary>Waits until the page says so, anywhere, in so many words.</summary>
    public Task SeesAsync(string text) => UntilAsync("text => document.body.innerText.includes(text)", text);

    /// <summary>Waits until it does not say so any more.</summary>
    public Task SeesNoMoreAsync(string text) => UntilAsync("text => !document.body.innerText.includes(text)", text);

    /// <summary>Waits until the page has shown a notification with this text, even if it is gone again.</summary>
    public Task IsNotifiedAsync(string text) => UntilAsync("text => [...notifications].some(one => one.includes(text))", text);

    /// <summary>Waits until a function of the page is true.</summary>
    public async Task UntilAsync(string function, params object[] arguments)
    {
        try
        {
            await Page.WaitForFunctionAsync(
                function,
                new WaitForFunctionOptions { Timeout = (int)Wait.Timeout.TotalMilliseconds, Polling = WaitForFunctionPollingOption.Raf },
                arguments);
        }
        catch (WaitTaskTimeoutException late)
        {
            throw new TimeoutException($"{function} ({string.Join(", ", arguments)}) did not come true on:\n{await TextAsync()}", late);
        }
    }

    public Task<string> TextAsync() => Page.EvaluateExpressionAsync<string>("document.body.innerText");

    /// <summary>Clicks the first element that fits and has this text.</summary>
    public Task ClickAsync(string selector, string text) => UntilAsync(TryClick, selector, text);

    /// <summary>Clicks a button that loads another document, which would lose the result of <see cref="ClickAsync"/>.</summary>
    public async Task LeaveByAsync(string button)
    {
        await SeesAsync(button);
        await Task.WhenAll(
            Page.WaitForNavigationAsync(), Page.EvaluateFunctionAsync($"text => setTimeout({TryClick}, 0, 'button', text)", button));
    }

    /// <summary>Sets form controls by name, as if the user had typed the values.</summary>
    public async Task FillAsync(params (string Name, string Value)[] fields)
    {
        foreach ((string name, string value) in fields)
        {
            string selector = $"[name=\"{name}\"]";
            await UntilAsync("selector => document.querySelector(selector) !== null", selector);
            await Page.EvaluateFunctionAsync(
                "(selector, value) => { const one = document.querySelector(selector); one.value = value; one.checked = value === 'on'; "
                    + "one.dispatchEvent(new Event('input')); }",
                selector,
                value);
        }
    }

    /// <summary>Fills the open dialog, and clicks its submit button with this text.</summary>
    public async Task SubmitAsync(string button, params (string Name, string Value)[] fields)
    {
        await FillAsync(fields);
        await ClickAsync("dialog button[type=submit]", button);
    }

    /// <summary>Presses keys one after another.</summary>
    public async Task PressAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            await Page.Keyboard.PressAsync(key);
        }
    }

    /// <summary>Goes on with Tab until the element with this text has the focus.</summary>
    public async Task TabToAsync(string text)
    {
        for (int count = 0; count < 60; count++)
        {
            await Page.Keyboard.PressAsync(Key.Tab);

            // A table that scrolls takes the focus too, but is not a control.
            string label = await Page.EvaluateExpressionAsync<string>(
                "(({ role, innerText, value }) => role === 'group' ? '' : innerText || value || '')(document.activeElement)");
            if (label.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        throw new TimeoutException($"No Tab leads to {text} on:\n{await TextAsync()}");
    }

    /// <summary>What axe-core finds against WCAG 2.2 AA, one line each.</summary>
    public async Task<string[]> FindBarriersAsync()
    {
        await Page.EvaluateExpressionAsync(Axe);
        JsonElement result = await Page.EvaluateExpressionAsync<JsonElement>(
            "axe.run(document, { resultTypes: ['violations'], runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', "
                + "'wcag22aa'] }).then(found => found.violations.map(one => `${one.id}: ${one.nodes.map(node => node.html).join(' ')}`))");
        return [.. result.EnumerateArray().Select(static one => one.GetString()!)];
    }

    /// <summary>Waits for a text, and checks the page's accessibility. WALRUS_FORM_PICTURES names a folder for a screenshot.</summary>
    public async Task ReviewAsync(string name, string text)
    {
        await SeesAsync(text);
        if (Environment.GetEnvironmentVariable("WALRUS_FORM_PICTURES") is { } folder)
        {
            await Page.ScreenshotAsync(Path.Combine(folder, $"{name}.png"));
        }

        (await FindBarriersAsync()).ShouldBeEmpty();
    }

    /// <summary>Pixels by which the page is wider than a window of that width, which it has from here on.</summary>
    public async Task<int> OverhangAsync(int width)
    {
        await Page.SetViewportAsync(new ViewPortOptions { Width = width, Height = 860 });
        return await Page.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth - innerWidth");
    }

    public async ValueTask DisposeAsync()
    {
        await _context.CloseAsync();
        _problems.ShouldBeEmpty();
    }
}
