using System.IO.Pipelines;
using System.Text;
using Wetware.Client;

namespace Wetware.Host.Tests.Processes;

/// <summary>A program with all services of a node, to which a test speaks in lines.</summary>
internal sealed class Dialogue(RemoteProcess process, PipeWriter input, StreamReader output) : IDisposable
{
    public static TimeSpan Patience { get; } = TimeSpan.FromMinutes(2);

    public RemoteProcess Process => process;

    public static async Task<Dialogue> StartAsync(WetwareNode node, string rom, params string[] arguments)
    {
        var (input, output) = (new Pipe(), new Pipe());
        var written = Stream.Synchronized(output.Writer.AsStream());
        var request = new ProcessRequest(arguments)
        {
            Session = node.Session,
            Grant = node.Session.Granted,
            Input = input.Reader.AsStream(),
            Output = written,
            Error = written,
        };
        return new Dialogue(
            await node.Session.Processes.StartAsync(Roms.Load(rom), request),
            input.Writer,
            new StreamReader(output.Reader.AsStream())
        );
    }

    /// <summary>Polls for a state of which the cluster gives no signal.</summary>
    public static Task UntilAsync(Func<Task<bool>> holds) => Eventually.TrueAsync(holds);

    public async Task<string> ReadAsync() => (await output.ReadLineAsync().WaitAsync(Patience))!;

    public async Task<string> AskAsync(string line)
    {
        await input.WriteAsync(Encoding.UTF8.GetBytes(line + "\n"));
        return await ReadAsync();
    }

    public void Dispose() => process.Dispose();
}
