namespace Wetware.Host.Tests.Stories;

/// <summary>Real nodes over loopback, each with its own folder. All of them know each other.</summary>
internal sealed class LocalCluster : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;
    private readonly List<WetwareNode> _nodes = [];

    private LocalCluster() { }

    public IReadOnlyList<WetwareNode> Nodes => _nodes;

    public string Folder => _folder;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    /// <summary>Starts nodes and waits until they know each other. The first one founds the cluster, and the others join it.</summary>
    /// <param name="count">How many.</param>
    /// <param name="options">The common options of all nodes.</param>
    /// <param name="othersVote">False if the first node is to be a majority by itself.</param>
    public static async Task<LocalCluster> StartAsync(int count, WetwareOptions? options = null, bool othersVote = true)
    {
        var cluster = new LocalCluster();
        try
        {
            for (var i = 0; i < count; i++)
            {
                cluster._nodes.Add(
                    await WetwareNode.StartAsync(
                        (options ?? WetwareOptions.Default) with
                        {
                            Votes = i == 0 || othersVote,
                            DataFolder = Path.Combine(cluster._folder, $"{i}"),
                            Join = [.. cluster._nodes.Take(1).Select(node => node.Addresses[0].ToString())],
                        },
                        cancellationToken: Limit
                    )
                );
            }

            await cluster.MeetAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Waits until all know all.</summary>
    private async Task MeetAsync()
    {
        foreach (var node in _nodes)
        {
            while (true)
            {
                var next = node.MembersChanged;
                if ((await node.Session.Anchors.ListAsync(cancellationToken: Limit)).Count == _nodes.Count)
                {
                    break;
                }

                await next.WaitAsync(s_patience, Limit);
            }
        }
    }
}
