namespace Walrus.Console.Tests;

[Collection(SceneCollection.Name)]
public sealed class DialogTests(Scene scene)
{
    /// <summary>Runs within one task, so that the response and the close event both arrive after the second dialog has opened.</summary>
    private const string SendCancelAndReopen = """
        async () => {
            const click = text => [...document.querySelectorAll('button')].find(one => one.textContent === text).click();
            document.querySelector('dialog form').requestSubmit();
            click('Cancel');
            await Promise.resolve();
            click('New record');
        }
        """;

    [Fact]
    public async Task Dialog_OpenedBeforeTheResponseToTheLastOne_StaysOpen()
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.RegisterAsync("dialogs");
        await using Visitor visitor = await scene.VisitAsync("/messages?topic=dialogs");
        await visitor.ClickAsync("button", "New record");
        await visitor.FillAsync(("value", "record"));

        await visitor.Page.EvaluateFunctionAsync(SendCancelAndReopen);
        await visitor.IsNotifiedAsync("Sent: partition 0, offset 0");

        (await visitor.Page.QuerySelectorAsync("dialog[open] form")).ShouldNotBeNull();
    }
}
