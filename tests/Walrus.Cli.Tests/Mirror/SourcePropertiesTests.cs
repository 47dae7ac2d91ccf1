using System.Security.Cryptography.X509Certificates;
using System.Text;
using Walrus.Mirroring;
using Walrus.Mirroring.Configuration;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Cli.Tests.Mirror;

public sealed class SourcePropertiesTests
{
    private const string Sasl = "security.protocol=SASL_SSL\n";

    [Fact]
    public void Parse_OfAJavaLoginInAnySyntax_ReturnsItsPassword()
    {
        Random random = new(90);
        for (int round = 0; round < 500; round++)
        {
            (string password, string end) = (random.GetString("aä =:;#\\\"'$", random.Next(1, 12)), Pick("\n", "\r\n", "\r"));
            (string quote, string separator, string gap) = (Pick("\"", "'"), Pick("=", " = ", ":", " "), Pick(" ", $" \\{end}   "));
            string quoted = password.Replace("\\", "\\\\").Replace(quote, $"\\{quote}").Replace("\\", "\\\\")
                .Replace("ä", Pick("ä", "\\u00E4"));
            string text = $"! login\\{end}security.protocol{separator}SASL_PLAINTEXT {end}acks=all{end}sasl.mechanism{separator}PLAIN{end}"
                + $"sasl.jaas.config{separator}Module required{gap}username=app{gap}password={quote}{quoted}{quote};{Pick("", end)}";

            Dictionary<string, string> properties = SourceProperties.Parse(text);

            (properties["sasl.username"], properties["sasl.password"]).ShouldBe(("app", password), text);
            properties.ShouldNotContainKey("acks");
        }

        T Pick<T>(params T[] items) => items[random.Next(items.Length)];
    }

    [Fact]
    public void Parse_OfRandomText_ReturnsPropertiesOrAUsageError()
    {
        Random random = new(91);
        string[] parts = [Sasl, "sasl.jaas.config=", "sasl.mechanism=PLAIN", "\\", "\\u12", "\n", "\"", "=", " ", "password", "-----END"];
        for (int round = 0; round < 2_000; round++)
        {
            string text = string.Concat(random.GetItems(parts, random.Next(12)));

            Record.Exception(() => SourceProperties.Parse(text))?.ShouldBeOfType<MirrorException>(text).IsUsage.ShouldBeTrue();
        }
    }

    [Fact]
    public void Parse_OfAJavaOAuthLogin_SelectsTheClientCredentialsFlow()
    {
        Dictionary<string, string> properties = SourceProperties.Parse(Sasl + """
            sasl.mechanism=OAUTHBEARER
            sasl.oauthbearer.token.endpoint.url=https\://login.test/token
            sasl.jaas.config=Module required clientId='app' clientSecret='secret' scope='kafka' extension_logicalCluster='one';
            """);

        ((string[])["method", "token.endpoint.url", "client.id", "client.secret", "scope", "extensions"])
            .Select(name => properties[$"sasl.oauthbearer.{name}"])
            .ShouldBe(["oidc", "https://login.test/token", "app", "secret", "kafka", "logicalCluster=one"]);
    }

    [Theory]
    [InlineData("PKCS12")]
    [InlineData("PEM")]
    [InlineData("inline")]
    public void Parse_OfJavaStores_ReturnsTheCertificatesAndTheKey(string form)
    {
        using TempDirectory folder = new();
        using TestAuthority authority = new("source");
        (string certificate, string key) = authority.Issue("app", "localhost");
        using X509Certificate2 own = X509Certificate2.CreateFromPemFile(certificate, key);
        using X509Certificate2 trusted = X509Certificate2.CreateFromPem(authority.Pem);
        (byte[] trust, byte[] identity) = form == "PEM"
            ? (File.ReadAllBytes(authority.File), [.. File.ReadAllBytes(certificate), .. File.ReadAllBytes(key)])
            : (trusted.Export(X509ContentType.Pfx, "a"), own.Export(X509ContentType.Pfx, "b"));
        File.WriteAllBytes(folder.File("trust"), trust);
        File.WriteAllBytes(folder.File("own"), identity);

        Dictionary<string, string> properties = SourceProperties.Parse("security.protocol=SSL\n" + (form == "inline"
            ? $"ssl.truststore.certificates={Inline(authority.File)}\nssl.keystore.key={Inline(key)}\n"
                + $"ssl.keystore.certificate.chain={Inline(certificate)}"
            : $"ssl.truststore.location={PathOf("trust")}\nssl.truststore.password=a\n"
                + $"ssl.keystore.location={PathOf("own")}\nssl.keystore.password=b"));

        using X509Certificate2 loaded = X509Certificate2.CreateFromPem(properties["ssl.certificate.pem"], properties["ssl.key.pem"]);
        loaded.ShouldBe(own);
        properties["ssl.ca.pem"].ShouldBe(authority.Pem);

        string PathOf(string name) => folder.File(name).Replace('\\', '/');

        static string Inline(string path) => string.Join(" \\\n", File.ReadAllLines(path));
    }

    [Fact]
    public void Parse_OfAKeystoreWithOtherCertificates_ReturnsOnlyTheKeysChainInOrder()
    {
        using TempDirectory folder = new();
        using TestAuthority root = new("root");
        using TestAuthority issuer = new("issuer", root);
        using TestAuthority unrelated = new("unrelated");
        (string certificate, string key) = issuer.Issue("app", "localhost");
        using X509Certificate2 own = X509Certificate2.CreateFromPemFile(certificate, key);
        X509Certificate2Collection store = [];
        store.ImportFromPem(root.Pem + unrelated.Pem + issuer.Pem);
        store.Insert(1, own);

        Dictionary<string, string> properties = SourceProperties.Parse(WriteKeystore(folder, store));

        properties["ssl.certificate.pem"].ShouldBe(File.ReadAllText(certificate) + issuer.Pem + root.Pem);
    }

    [Fact]
    public void Parse_OfAKeystoreWithTwoKeys_AsksForOne()
    {
        using TempDirectory folder = new();
        using TestAuthority authority = new("root");
        TestCertificate[] files = [authority.Issue("one", "localhost"), authority.Issue("two", "localhost")];
        string text = WriteKeystore(folder, [.. files.Select(static one => X509Certificate2.CreateFromPemFile(one.Certificate, one.Key))]);

        Should.Throw<MirrorException>(() => SourceProperties.Parse(text)).Message.ShouldMention("2 private keys", "-srcalias");
    }

    [Theory]
    [InlineData("M required username=app password='real' /* password='old' */;", "real")]
    [InlineData("/* password='old' */ M required username=app password='real'; // password='old'", "real")]
    [InlineData(@"M required username=app password=real// password='old'\n;", "real")]
    [InlineData("M required username=app password /* new */ = real/* password=old */;", "real")]
    [InlineData("M required username=app password='a/*b*/c//d;';", "a/*b*/c//d;")]
    [InlineData(@"M required username=app password='\\101\\477\\u0041';", "A'7u0041")]
    [InlineData("M required username=app password=old 'password'=real;", "real")]
    [InlineData("M required username=app password=a/b==", "a/b==")]
    public void Parse_OfAJaasEntry_ReturnsOnlyItsRealPassword(string entry, string password) =>
        SourceProperties.Parse($"{Sasl}sasl.mechanism=PLAIN\nsasl.jaas.config={entry}")["sasl.password"].ShouldBe(password);

    [Theory]
    [InlineData("bootstrap.servers=file\nmetadata.broker.list=file", "bootstrap.servers", "named")]
    [InlineData("metadata.broker.list=file", "bootstrap.servers", "named")]
    [InlineData("sasl.mechanism=PLAIN\nsasl.mechanisms=SCRAM-SHA-256", "sasl.mechanism", "SCRAM-SHA-256")]
    [InlineData("auto.offset.reset=error\ntopic.auto.offset.reset=latest", "auto.offset.reset", "latest")]
    public async Task Read_OfAPropertyUnderAnotherName_ReturnsItOnlyOnce(string text, string name, string value)
    {
        using TempDirectory folder = new();
        await File.WriteAllTextAsync(folder.File("source"), text);

        Dictionary<string, string> properties = await SourceProperties.ReadAsync("named", folder.File("source"), CancellationToken.None);

        properties[name].ShouldBe(value);
        properties.Keys.Except(["bootstrap.servers", "client.id", name]).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("security.protocol=SSL\nreceive.buffer.bytes=65536", true)]
    [InlineData("application.id=shop", true)]
    [InlineData("security.protocol: SSL", true)]
    [InlineData("partition.assignment.strategy=org.apache.kafka.clients.consumer.StickyAssignor", true)]
    [InlineData("auto.offset.reset=none", true)]
    [InlineData("security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER", true)]
    [InlineData("ssl.keystore.location=client.jks", true)]
    [InlineData(@"ssl.keystore.location=C\:\\certs\\client.p12", true)]
    [InlineData(@"ssl.keystore.location=C:\certs\client.p12", false)]
    [InlineData("security.protocol=SSL\nfetch.max.bytes=1000000\nmax.poll.records=5", false)]
    [InlineData("sasl.username=app\nsecurity.protocl=SSL", false)]
    [InlineData("", false)]
    public void Dialect_WithoutJavasSecurityNames_FollowsFromTheOtherLines(string text, bool isJava) =>
        PropertyDialect.IsJava(text, JavaProperties.Parse(text)).ShouldBe(isJava);

    [Fact]
    public void Parse_OfAJksStore_NamesTheConversion()
    {
        using TempDirectory folder = new();
        File.WriteAllBytes(folder.File("store"), [0xFE, 0xED, 0xFE, 0xED, 0, 0, 0, 2]);
        string text = $"security.protocol=SSL\nssl.truststore.location={folder.File("store").Replace('\\', '/')}";

        Should.Throw<MirrorException>(() => SourceProperties.Parse(text)).Message.ShouldContain("keytool -importkeystore");
    }

    [Fact]
    public async Task Read_OfFilesAsEditorsSaveThem_ReturnsTheSameProperties()
    {
        using TempDirectory folder = new();
        Random random = new(66);
        for (int round = 0; round < 100; round++)
        {
            (string pad, string end, string password) = (Pick("", " ", "\t"), Pick("\n", "\r\n", "\r"), random.GetString("aä=#!\\\"", 9));
            string text = $"{pad}# login{end}{end}{pad}sasl.password{pad}={pad}{password}{pad}{Pick("", end)}";
            await File.WriteAllTextAsync(folder.File("source"), text, Pick(new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode));

            (await SourceProperties.ReadAsync("host", folder.File("source"), CancellationToken.None))["sasl.password"].ShouldBe(password);
        }

        T Pick<T>(params T[] items) => items[random.Next(items.Length)];
    }

    [Theory]
    [InlineData("\nsasl.password: secret=", "line 2")]
    [InlineData(Sasl + "sasl.mechanism=PLAIN\nsasl.jaas.config=Module required password=\"secret\";", "needs a username")]
    [InlineData(Sasl + "sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required keyTab=\"secret\";", "Kerberos")]
    [InlineData(Sasl + "sasl.mechanism=AWS_MSK_IAM\nsasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;", "IAM")]
    [InlineData(Sasl + "sasl.mechanism=AWS_MSK_IAM", "IAM")]
    [InlineData(Sasl + "sasl.mechanism=OAUTHBEARER\nsasl.jaas.config=Module required clientSecret=secret;", "token endpoint")]
    [InlineData(Sasl + "config.providers=file\nsasl.jaas.config=${file:secret}", "config provider")]
    [InlineData(Sasl + "sasl.mechanism=PLAIN\nsasl.jaas.config=M required username=a password=b # password=secret;", "one entry")]
    [InlineData(Sasl + "sasl.mechanism=PLAIN\nsasl.jaas.config=M required username=a password=b; N required password=secret;", "one entry")]
    [InlineData(Sasl + "sasl.mechanism=PLAIN\nsasl.jaas.config=M required username=a password=top//secret;", "one entry")]
    public void Parse_OfAnInvalidLine_NamesTheFixButNotThePassword(string text, string expected)
    {
        string message = Should.Throw<MirrorException>(() => SourceProperties.Parse(text)).Message;

        message.ShouldContain(expected);
        message.ShouldNotContain("secret");
    }

    /// <summary>Returns the properties that name the store.</summary>
    private static string WriteKeystore(TempDirectory folder, X509Certificate2Collection store)
    {
        File.WriteAllBytes(folder.File("own"), store.Export(X509ContentType.Pfx, "b")!);
        return "security.protocol=SSL\nssl.keystore.type=PKCS12\nssl.keystore.password=b\n"
            + $"ssl.keystore.location={folder.File("own").Replace('\\', '/')}";
    }
}
