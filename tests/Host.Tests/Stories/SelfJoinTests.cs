using Wetware.Core;

namespace Wetware.Host.Tests.Stories;

/// <summary>A node whose only address to join is its own.</summary>
[Long]
public sealed class SelfJoinTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_refuses_to_start_and_does_not_wait_in_silence()
    {
        var address = Path.Combine(_folder, "s");
        var options = WetwareOptions.Default with
        {
            DataFolder = _folder,
            Listen = [UnixAddress.Of(address)],
            Join = [UnixAddress.Of(address)],
        };
        var failure = await Assert.ThrowsAsync<WetwareException>(() =>
            WetwareNode.StartAsync(options, cancellationToken: TestContext.Current.CancellationToken)
        );
        Assert.Contains("is the address of this node itself", failure.Message, StringComparison.Ordinal);
    }
}
