using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Core.Tests;

public sealed class ClusterSecretTests : IDisposable
{
    private const string One = "0123456789abcdefghijklmnopqrstuv";
    private const string Two = "vutsrqponmlkjihgfedcba9876543210";

    private readonly string _folder = Directory.CreateTempSubdirectory("ww-secret-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Generated_secrets_differ_and_are_accepted()
    {
        var secrets = Enumerable.Range(0, 50).Select(static _ => ClusterSecret.Generate()).ToHashSet();
        Assert.Equal(50, secrets.Count);
        Assert.All(secrets, static secret => Assert.Matches("^[A-Za-z0-9]{32}$", secret));
        Assert.All(secrets, static secret => Assert.Equal(1, ClusterSecret.Parse(secret, "Secret").Count));
    }

    /// <summary>Nodes of different releases and providers must derive the same key, so its id is fixed.</summary>
    [Theory]
    [InlineData(CryptoProvider.Auto)]
    [InlineData(CryptoProvider.Managed)]
    public void A_key_depends_on_the_secret_and_the_purpose_only(CryptoProvider provider)
    {
        var list = ClusterSecret.Parse($" {One},\r\n{Two}\n", "Secret");
        Assert.Equal("QmbrBQaVfThaQxPvXQCuFt7AD1iUPKpVWzaXXVFHyPXBky", IdOf(list, "a", 0, provider).ToString());
        Assert.NotEqual(IdOf(list, "a"), IdOf(list, "b"));
        Assert.NotEqual(IdOf(list, "a"), IdOf(list, "a", 1));
        Assert.Equal(IdOf(ClusterSecret.Parse(Two, "other"), "a"), IdOf(list, "a", 1, provider));
    }

    [Theory]
    [InlineData(" \n", "is empty")]
    [InlineData("hunter2", "fewer than 32")]
    [InlineData("0123456789abcdefghijklmnopqrstu", "fewer than 32")]
    [InlineData(One + ",hunter2", "fewer than 32")]
    [InlineData("hunter2 hunter2 hunter2 hunter2 hunter2", "has a space")]
    [InlineData("########################################\n" + One, "a comment")]
    [InlineData(One + "\n----------------------------------------", "a separator")]
    [InlineData("${WETWARE_PRODUCTION_CLUSTER_SECRET}", "a variable")]
    [InlineData("$WETWARE_PRODUCTION_CLUSTER_SECRET", "a variable")]
    [InlineData("$(WETWARE_PRODUCTION_CLUSTER_SECRET)", "a variable")]
    [InlineData("{{.Values.hunter2.production.secret}}", "a variable")]
    [InlineData("\"" + One + "\"", "quotes")]
    [InlineData("WW_SECRET=" + One, "an assignment")]
    [InlineData("/run/secrets/hunter2/production/cluster", "a path")]
    [InlineData("/Users/hunter2/Documents/production.secret", "a path")]
    [InlineData("../secrets/hunter2/production/cluster", "a path")]
    [InlineData(@"C:\secrets\hunter2\production\cluster", "a path")]
    public void A_text_that_is_no_secret_is_refused_and_not_repeated(string text, string fault)
    {
        var message = Assert.Throws<WetwareOptionsException>(() => SecretFiles.FindGiven(text, null)).Message;
        Assert.Contains(fault, message, StringComparison.Ordinal);
        Assert.DoesNotMatch("hunter2|0123456789", message);
    }

    [Theory]
    [InlineData("/x7Qm2+Lr9aVb/0KcT4sWnE8yUhD1fGj3pZo5iRlA6w=")]
    [InlineData("9f86d081884c7d659a2feaa0c55ad015")]
    [InlineData("k#7.Qm2!Lr9a/Vb0KcT4s$WnE8yUhD1f")]
    public void The_secrets_of_other_generators_are_accepted(string text) => Assert.Equal(1, SecretFiles.FindGiven(text, null)!.Count);

    [Fact]
    public void A_file_gives_the_same_secret_as_its_text_and_neither_is_shown()
    {
        var file = Path.Combine(_folder, "given");
        File.WriteAllText(file, One + "\r\n");
        var (read, given) = (SecretFiles.FindGiven(null, file)!, SecretFiles.FindGiven(One, null)!);
        Assert.Equal(IdOf(given, "a"), IdOf(read, "a"));
        Assert.False(read.IsAutomatic);
        Assert.Equal(($"the secret of {file}", "the secret of Secret"), (read.ToString(), given.ToString()));
    }

    [Fact]
    public void Options_that_are_mixed_up_are_refused()
    {
        var file = Path.Combine(_folder, "a-name-that-is-as-long-as-a-secret");
        Assert.EndsWith("does not exist", Refusal(null, file), StringComparison.Ordinal);
        File.WriteAllText(file, One);
        Assert.Equal("Secret and SecretFile exclude each other", Refusal(One, file));
        Assert.Equal("Secret is the path of a file; use SecretFile for that", Refusal(file, null));
        Assert.Equal("SecretFile names no file; if its value is the secret itself, use Secret", Refusal(null, One));
        Assert.Equal("SecretFile is empty", Refusal(null, ""));

        static string Refusal(string? secret, string? file) =>
            Assert.Throws<WetwareOptionsException>(() => SecretFiles.FindGiven(secret, file)).Message;
    }

    [Fact]
    public async Task Nodes_that_start_together_get_one_private_secret()
    {
        const int Nodes = 8;
        var home = Path.Combine(_folder, "home", "ww");
        using var start = new Barrier(Nodes);
        var found = await Task.WhenAll(
            Enumerable
                .Range(0, Nodes)
                .Select(node =>
                    Task.Factory.StartNew(
                        () =>
                        {
                            start.SignalAndWait();
                            return SecretFiles.FindOrCreate(home, Path.Combine(_folder, $"data{node}"));
                        },
                        CancellationToken.None,
                        TaskCreationOptions.LongRunning,
                        TaskScheduler.Default
                    )
                )
        );

        Assert.Single(found.Select(static secret => IdOf(secret, "a")).Distinct());
        Assert.All(found, static secret => Assert.True(secret.IsAutomatic));
        var file = Assert.Single(Directory.GetFiles(_folder, "*", SearchOption.AllDirectories));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.OtherRead);
            var refusal = Assert.Throws<WetwareOptionsException>(() => SecretFiles.FindOrCreate(home, _folder));
            Assert.Contains("chmod 600", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Without_a_writable_home_the_secret_is_in_the_data_folder()
    {
        var (blocked, data) = (Path.Combine(_folder, "file"), Path.Combine(_folder, "data"));
        File.WriteAllText(blocked, "");
        var secret = SecretFiles.FindOrCreate(Path.Combine(blocked, "ww"), data);
        Assert.Equal(Path.Combine(data, "secret"), secret.Source);
        Assert.Equal(IdOf(secret, "a"), IdOf(SecretFiles.FindOrCreate(null, data), "a"));
        Assert.Throws<WetwareOptionsException>(() => SecretFiles.FindOrCreate(null, Path.Combine(blocked, "data")));
    }

    private static PeerId IdOf(ClusterSecret secret, string purpose, int index = 0, CryptoProvider provider = CryptoProvider.Auto)
    {
        using var key = secret.DeriveKey(purpose, index, provider);
        return key.Peer;
    }
}
