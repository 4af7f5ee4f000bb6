using Wetware.Client.Identity;
using Wetware.Core;

namespace Wetware.Host.Tests.Folders;

public sealed class IdentityFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private string File => Path.Combine(_folder, "identity.pem");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Is_made_once_and_for_its_owner_alone()
    {
        using var key = IdentityFile.LoadOrCreate(File);
        using var again = IdentityFile.LoadOrCreate(File);
        Assert.Equal(key.Peer, again.Peer);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, System.IO.File.GetUnixFileMode(File));
        }
    }

    [Fact]
    public async Task A_node_corrects_the_mode_that_a_volume_has_given_its_key()
    {
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("no file modes");
            return;
        }

        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        IdentityFile.LoadOrCreate(File).Dispose();
        System.IO.File.SetUnixFileMode(File, Private | UnixFileMode.GroupRead | UnixFileMode.GroupWrite);
        var options = WetwareOptions.Default with { DataFolder = _folder, Listen = ["/ip4/127.0.0.1/tcp/0"] };
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(Private, System.IO.File.GetUnixFileMode(File));
    }

    [Fact]
    public void Is_refused_if_others_may_read_it_or_it_is_not_there()
    {
        Assert.Throws<StorageException>(() => IdentityFile.Load(File));
        using (IdentityFile.LoadOrCreate(File))
        {
            if (OperatingSystem.IsWindows())
            {
                Assert.Skip("no file modes");
                return;
            }

            System.IO.File.SetUnixFileMode(File, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        }

        var failure = Assert.Throws<StorageException>(() => IdentityFile.LoadOrCreate(File));
        Assert.Contains("chmod 600", failure.Message, StringComparison.Ordinal);
    }
}
