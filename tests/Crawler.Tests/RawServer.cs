using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Wetware.Crawler.Tests;

/// <summary>A server that sends any bytes, also those that no web server would. Each character of its texts is one byte.</summary>
internal sealed class RawServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Func<string, string?> _answer;

    /// <param name="answer">Returns the bytes for a request's head, or null to close the connection.</param>
    public RawServer(Func<string, string?> answer)
    {
        _answer = answer;
        _listener.Start();
        _ = AcceptAsync();
    }

    public ConcurrentQueue<string> Requests { get; } = new();

    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    public static string Response(string headers, string body = "", int status = 200) =>
        $"HTTP/1.1 {status} X\n{headers}\nContent-Length: {body.Length}\n\n".Replace("\n", "\r\n", StringComparison.Ordinal) + body;

    public CanonicalUrl Url(string path = "/") => Samples.Url($"http://{Address}{path}");

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1);
        var head = new List<string>();
        while (await reader.ReadLineAsync() is { } line)
        {
            head.Add(line);
            if (line.Length == 0)
            {
                var request = string.Join('\n', head);
                head.Clear();
                Requests.Enqueue(request);
                if (_answer(request) is not { } bytes)
                {
                    return;
                }

                await reader.BaseStream.WriteAsync(Encoding.Latin1.GetBytes(bytes));
                if (bytes.Contains("\r\nConnection: close\r\n\r\n", StringComparison.Ordinal))
                {
                    return;
                }
            }
        }
    }
}
