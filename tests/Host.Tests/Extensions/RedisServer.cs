using System.Diagnostics;
using System.Globalization;
using Wetware.Fuzz.Processes;
using Wetware.Tooling.Processes;

namespace Wetware.Host.Tests.Extensions;

/// <summary>A redis-server on loopback that stores nothing on disk.</summary>
internal sealed class RedisServer : IDisposable
{
    private readonly Process _process;

    private RedisServer(Process process, string port) => (_process, Address) = (process, $"127.0.0.1:{port}");

    public string Address { get; }

    /// <summary>Skips the running test if the program is absent, except in CI.</summary>
    public static async Task<RedisServer> StartAsync(CancellationToken stop)
    {
        var folders = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator);
        var program = folders.Select(static folder => Path.Combine(folder, "redis-server")).FirstOrDefault(File.Exists);
        Assert.True(program is not null || Environment.GetEnvironmentVariable("CI") != "true", "CI needs redis-server on the PATH");
        Assert.SkipWhen(program is null, "redis-server is not on the PATH");
        var port = Ports.Take().ToString(CultureInfo.InvariantCulture);
        string[] arguments =
        [
            "--bind",
            "127.0.0.1",
            "--port",
            port,
            "--save",
            "",
            "--dir",
            Path.GetTempPath(),
            "--dbfilename",
            $"{Guid.NewGuid():N}.rdb",
        ];
        var server = new RedisServer(ChildProcess.Start(program, arguments, Pipes.Output), port);
        try
        {
            for (var said = ""; !said.Contains("Ready to accept connections", StringComparison.Ordinal); )
            {
                said += await server._process.StandardOutput.ReadLineAsync(stop)
                    ?? throw new IOException($"redis-server has ended: {said}");
            }

            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
