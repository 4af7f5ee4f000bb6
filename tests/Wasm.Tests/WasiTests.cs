using System.Text;
using Wetware.Testing;
using Wetware.Tooling.Processes;
using Wetware.Wasm.Wasi;

namespace Wetware.Wasm.Tests;

public class WasiTests
{
    private const string TourOutput = """
        arg 0: tour
        arg 1: two words
        env: hello
        in: first
        in: second
        file: two
        file: three
        mkdir: 0
        rename: 0
        size: 14
        symlink: 0
        through link: one
        entry: .
        entry: ..
        entry: link
        entry: moved.txt
        rmdir full: Directory not empty
        missing: No such file or directory
        up: Capabilities insufficient
        deep up: Capabilities insufficient
        not granted: Capabilities insufficient
        escape link: Capabilities insufficient
        host link: Capabilities insufficient
        absolute link: Capabilities insufficient
        read-only create: Capabilities insufficient
        read-only write: Capabilities insufficient
        read-only read: allowed
        read-only unlink: Capabilities insufficient
        rmdir: 0
        slept: yes

        """;

    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void A_C_program_sees_only_what_it_was_granted(string engine)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "symbolic links need a privilege there");
        var top = Directory.CreateTempSubdirectory();
        try
        {
            var data = top.CreateSubdirectory("data");
            var readOnly = top.CreateSubdirectory("ro");
            File.WriteAllText(Path.Combine(top.FullName, "secret"), "do not read");
            File.WriteAllText(Path.Combine(readOnly.FullName, "given.txt"), "given");
            File.CreateSymbolicLink(Path.Combine(data.FullName, "hostlink"), Path.Combine(top.FullName, "secret"));
            using var output = new MemoryStream();
            using var error = new MemoryStream();
            using var process = new WasiProcess(
                new WasiOptions
                {
                    Arguments = ["tour", "two words"],
                    Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GREETING"] = "hello" },
                    Preopens = [new Preopen("/data", data.FullName, true), new Preopen("/ro", readOnly.FullName, false)],
                    Input = new MemoryStream(Encoding.UTF8.GetBytes("first\nsecond\n")),
                    Output = output,
                    Error = error,
                }
            );
            var instance = Guests.Start(engine, "tour", process.Define(new Imports()));
            Assert.Equal(42u, WasiProcess.Run(instance));
            Assert.Equal(TourOutput, Encoding.UTF8.GetString(output.ToArray()));
            Assert.Equal("to error\n", Encoding.UTF8.GetString(error.ToArray()));
            Assert.Equal("do not read", File.ReadAllText(Path.Combine(top.FullName, "secret")));
            Assert.Equal("given", File.ReadAllText(Path.Combine(readOnly.FullName, "given.txt")));
        }
        finally
        {
            top.Delete(recursive: true);
        }
    }

    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void A_guest_echoes_over_its_socket_through_a_buffer_smaller_than_the_message(string engine)
    {
        using var socket = new MemorySocket(16);
        using var process = new WasiProcess(new WasiOptions { Socket = socket });
        var instance = Guests.Start(engine, "echo", process.Define(new Imports()));
        uint code = 1;
        var guest = new Thread(() => code = WasiProcess.Run(instance));
        guest.Start();
        var message = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 1000).Select(static i => $"{i} ")));
        socket.Send(message);
        Assert.Equal(message, socket.Receive(message.Length));
        socket.End();
        guest.Join();
        Assert.Equal(0u, code);
        Assert.True(socket.IsClosed);
    }

    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void Without_a_grant_there_is_no_socket(string engine)
    {
        using var process = new WasiProcess(new WasiOptions());
        var missing = Assert.Throws<LinkException>(() => Guests.Start(engine, "echo", process.Define(new Imports())));
        Assert.Contains("ww.sock_", missing.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Wasm.Tests")]
    [InlineData("Host.Tests")]
    [Long]
    public void Guest_binaries_match_their_sources(string project)
    {
        var folder = Path.Combine(Conformance.Root, "tests", project, "Guests");
        Assert.SkipUnless(LinksPrograms(), "clang, lld, wasi-libc or compiler-rt for wasm32 is absent");
        Assert.SkipUnless(
            Version().Contains("14.0.6", StringComparison.Ordinal),
            "another version of clang than the one that built the binaries"
        );
        var output = Directory.CreateTempSubdirectory();
        try
        {
            Assert.Equal(0, ChildProcess.Run(Path.Combine(folder, "build.sh"), [output.FullName], Pipes.None).Code);
            foreach (var built in output.GetFiles("*.wasm"))
            {
                string[] places = [Path.Combine(folder, built.Name), Path.Combine(Conformance.Root, "Roms", built.Name)];
                Assert.Equal(File.ReadAllBytes(places.First(File.Exists)), File.ReadAllBytes(built.FullName));
            }
        }
        finally
        {
            output.Delete(recursive: true);
        }
    }

    /// <summary>Whether the toolchain can link an empty program, because its packages are installed one by one.</summary>
    private static bool LinksPrograms()
    {
        if (!File.Exists("/usr/bin/clang"))
        {
            return false;
        }

        var output = Path.GetTempFileName();
        try
        {
            var start = ChildProcess.Describe(
                "/usr/bin/clang",
                ["--target=wasm32-wasi", "-x", "c", "-", "-o", output],
                Pipes.Input | Pipes.Error
            );
            return ChildProcess.Run(start, "int main(void) { return 0; }"u8.ToArray()).Code == 0;
        }
        finally
        {
            File.Delete(output);
        }
    }

    private static string Version() => ChildProcess.Run("clang", ["--version"]).Output;
}
