using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Fuzz.Processes;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Members;

/// <summary>A data folder is copied, and the copy is started while the original runs.</summary>
[Long]
public class TwinTests
{
    [Fact]
    public async Task The_copy_of_a_member_stops_and_both_say_why()
    {
        using var trio = await Trio.StartAsync();
        using var folder = new Folder();
        var original = trio.Nodes[2];
        var copy = folder.File("copy");
        Assert.Equal(0, await original.StopAsync());
        using (var copying = ChildProcess.Start("cp", ["-r", original.Data, copy], Pipes.None))
        {
            await copying.WaitForExitAsync(TestContext.Current.CancellationToken);
        }

        await original.StartAsync();
        var ended = await Ww.RunAsync(["start", "--listen", $"/ip4/127.0.0.1/tcp/{Ports.Take()}", "--data", copy, .. trio.Join]);
        Assert.Equal(1, ended.Code);
        Assert.Contains("another process runs with the identity of this node", ended.Error, StringComparison.Ordinal);
        await original.Log.FirstAsync(
            static line => line.Contains("another process with the identity of this node", StringComparison.Ordinal),
            "a message about the copy"
        );
        // Addresses without a peer id lead to the same peers.
        var bare = trio.Join.Select(static option => option.Split("/p2p/")[0]);
        ended = await Ww.RunAsync(["start", "--listen", $"/ip4/127.0.0.1/tcp/{Ports.Take()}", "--data", copy, .. bare]);
        Assert.Contains("another process runs with the identity of this node", ended.Error, StringComparison.Ordinal);

        // Without the log, the copy would be another Raft member, but its key still gives it the same peer id.
        var key = Directory.CreateDirectory(folder.File("key")).FullName;
        File.Copy(Path.Combine(original.Data, "identity.pem"), Path.Combine(key, "identity.pem"));
        ended = await Ww.RunAsync(["start", "--listen", $"/ip4/127.0.0.1/tcp/{Ports.Take()}", "--data", key, .. trio.Join]);
        Assert.Contains("another process runs with the identity of this node", ended.Error, StringComparison.Ordinal);
        Assert.Contains(
            "another process with the identity of this node tried to start",
            (await original.StatusAsync())!.Note,
            StringComparison.Ordinal
        );
        Assert.True(original.IsRunning);
        (await Ww.RunAsync(["publish", .. trio.Join, "news", "still here"])).Succeeded();
        await trio.ConvergedAsync();
    }
}
