using System.Net;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;

namespace Wetware.Cli.Tests.Http;

/// <summary>A node with an HTTP port on loopback, and a client of its cluster.</summary>
public class ServedNode : IAsyncLifetime
{
    private static readonly HttpClient s_http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience.Limit };
    private readonly Folder _folder = new();
    private WetwareClient? _client;

    public ServedNode() => Node = new WwNode("a", _folder.FullPath);

    internal WwNode Node { get; }

    internal WetwareSession Session => _client!.Session;

    private protected virtual string[] Options => [];

    public async ValueTask InitializeAsync()
    {
        await Node.StartAsync(null, ["--http", "http://127.0.0.1:0", "--meta", "zone=<b>north</b>", .. Options]);
        await Patience.Until(() => SendAsync(Node, "GET /readyz"), static answer => answer.StatusCode == HttpStatusCode.OK, "readiness");
        _client = await WetwareClient.ConnectAsync([Node.Address], WetwareClientOptions.Default with { Timeout = Patience.Limit });
    }

    /// <summary>
    /// Sends "METHOD path" with headers "Name: value", and the node's token unless they have another. Returns as soon as the headers of the
    /// response have arrived.
    /// </summary>
    internal static Task<HttpResponseMessage> SendAsync(WwNode node, string line, params string[] headers)
    {
        var request = new HttpRequestMessage(new HttpMethod(line.Split(' ')[0]), node.Http + line.Split(' ')[1]);
        foreach (var header in headers.Select(static header => header.Split(": ")))
        {
            request.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        if (node.Token is { } token && !request.Headers.NonValidated.Contains("Authorization"))
        {
            request.Headers.Authorization = new("Bearer", token);
        }

        return s_http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    /// <summary>Asserts the status of a response, and returns its body.</summary>
    internal static async Task<string> ExpectAsync(int status, WwNode node, string line, params string[] headers)
    {
        using var response = await SendAsync(node, line, headers);
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(status == (int)response.StatusCode, $"{line}: {response.StatusCode} {body}\n{node.Log}");
        return body;
    }

    public async ValueTask DisposeAsync()
    {
        await (_client?.DisposeAsync() ?? ValueTask.CompletedTask);
        Node.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
