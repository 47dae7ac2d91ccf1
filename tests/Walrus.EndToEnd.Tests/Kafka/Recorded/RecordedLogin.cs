using System.Text;
using System.Text.Json.Nodes;
using Walrus.Security;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>
/// The step <c>login</c> of a recorded conversation: a user logs in, by PLAIN with the password <c>NAME-secret</c> unless the step says
/// otherwise. Version 0 is the oldest way, with bare messages.
/// </summary>
internal static class RecordedLogin
{
    /// <summary>
    /// The answer to the last message. Its token is <c>right proof</c> when the broker has shown that it knows the password.
    /// </summary>
    public static async Task<JsonObject> RunAsync(KafkaLine line, JsonObject step)
    {
        string user = step["login"]!.ToString();
        string password = step["password"]?.ToString() ?? $"{user}-secret";
        string mechanism = step["mechanism"]?.ToString() ?? "PLAIN";
        bool isBare = step["v"]?.GetValue<int>() == 0;
        await line.SendAsync("SaslHandshake", isBare ? 0 : 1, new JsonObject { ["mechanism"] = mechanism });
        JsonObject answer = await line.ReceiveAsync();
        if (HasFailed(answer))
        {
            return answer;
        }

        if (ScramMechanisms.Find(mechanism) is ScramMechanism.None)
        {
            return await SayAsync(line, Encoding.UTF8.GetBytes($"\0{user}\0{password}"), isBare);
        }

        ScramClient scram = new(ScramMechanisms.Find(mechanism), user, password, Guid.NewGuid().ToString("N"));
        answer = await SayAsync(line, scram.First, isBare);
        if (HasFailed(answer))
        {
            return answer;
        }

        answer = await SayAsync(line, scram.Prove(Convert.FromHexString(answer["token"]!.ToString()))!, isBare);
        if (!HasFailed(answer))
        {
            answer["token"] = scram.Trusts(Convert.FromHexString(answer["token"]!.ToString())) ? "right proof" : "wrong proof";
        }

        return answer;
    }

    private static bool HasFailed(JsonObject answer) => answer["error"]!.GetValue<long>() != 0;

    private static async Task<JsonObject> SayAsync(KafkaLine line, byte[] message, bool isBare)
    {
        if (isBare)
        {
            await line.SendBareAsync(message);
            return new JsonObject { ["error"] = 0L, ["token"] = Convert.ToHexStringLower(await line.ReceiveBareAsync()) };
        }

        await line.SendAsync("SaslAuthenticate", 2, new JsonObject { ["token"] = Convert.ToHexString(message) });
        return await line.ReceiveAsync();
    }
}
