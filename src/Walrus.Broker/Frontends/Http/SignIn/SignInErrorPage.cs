using System.Text;
using System.Text.Encodings.Web;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>The node renders this page itself. A reason in the console's URL would let any link put its text there.</summary>
internal static class SignInErrorPage
{
    public static byte[] Render(string reason) => Encoding.UTF8.GetBytes($"""
        <!doctype html>
        <html lang="en">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>Sign-in failed · Walrus</title>
        <link rel="stylesheet" href="/console.css">
        <main class="login"><form>
          <h1>Sign-in failed</h1>
          <p class="problem" role="alert">{HtmlEncoder.Default.Encode(reason)}</p>
          <a href="/">Back to the console</a>
        </form></main>
        </html>
        """);
}
