using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Wetware.Bench.Service;

/// <summary>
/// Posts orders to one copy in a closed loop, on a thread. It shares the processors with the servers, so it uses bare sockets:
/// HttpClient would cost as much as the endpoint. Each order names the time of its request.
/// </summary>
internal static class HttpLoad
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    /// <summary>Sends at least one request on each connection, and waits for all responses. Returns their number.</summary>
    /// <exception cref="InvalidDataException">A request was not accepted.</exception>
    public static Task<long> RunAsync(IPEndPoint copy, int connections, TimeSpan time, CancellationToken stop) =>
        Task.Factory.StartNew(() => Run(copy, connections, time, stop), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static long Run(IPEndPoint copy, int connections, TimeSpan time, CancellationToken stop)
    {
        List<Socket> open = [];
        try
        {
            for (var i = 0; i < connections; i++)
            {
                open.Add(
                    new(copy.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
                    {
                        NoDelay = true,
                        ReceiveTimeout = (int)s_patience.TotalMilliseconds,
                    }
                );
                open[i].Connect(copy);
            }

            return Loop([.. open], time, stop);
        }
        finally
        {
            open.ForEach(static socket => socket.Dispose());
        }
    }

    private static long Loop(List<Socket> waiting, TimeSpan time, CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        var buffer = new byte[1_024];
        var accepted = 0L;
        List<Socket> ready = [];
        waiting.ForEach(Send);
        while (waiting.Count > 0)
        {
            stop.ThrowIfCancellationRequested();
            ready.Clear();
            ready.AddRange(waiting);
            Socket.Select(ready, null, null, s_patience);
            accepted += ready.Count > 0 ? ready.Count : throw new TimeoutException("the service does not answer");
            foreach (var socket in ready)
            {
                Receive(socket, buffer);
                if (Stopwatch.GetElapsedTime(started) < time)
                {
                    Send(socket);
                }
                else
                {
                    waiting.Remove(socket);
                }
            }
        }

        return accepted;
    }

    private static void Send(Socket socket) =>
        socket.Send(
            Encoding.ASCII.GetBytes($"POST /orders/{Stopwatch.GetTimestamp()} HTTP/1.1\r\nHost: bench\r\nContent-Length: 0\r\n\r\n")
        );

    /// <summary>Reads a response, which has no body.</summary>
    private static void Receive(Socket socket, Span<byte> buffer)
    {
        var length = 0;
        while (buffer[..length].IndexOf("\r\n\r\n"u8) < 0)
        {
            var read = socket.Receive(buffer[length..]);
            length += read > 0 ? read : throw new InvalidDataException("the service has closed a connection");
        }

        if (!buffer.StartsWith("HTTP/1.1 202"u8))
        {
            throw new InvalidDataException($"the service has answered {Encoding.ASCII.GetString(buffer[..buffer.IndexOf((byte)'\r')])}");
        }
    }
}
