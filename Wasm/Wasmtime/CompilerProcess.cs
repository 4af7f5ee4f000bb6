using System.ComponentModel;
using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Wasm;

namespace Wetware.Wasmtime;

/// <summary>
/// A child process that compiles, because nothing else stops Wasmtime's compiler or bounds its memory. One child is kept for a while, for
/// the next module. The child exits when its standard input closes, which also happens when its parent exits.
/// </summary>
internal sealed class CompilerProcess : IDisposable
{
    // The interval at which the child's limits are checked. In this time, one processor can fill about 50 MB of memory.
    private const int CheckMilliseconds = 25;
    private const int IdleMilliseconds = 5_000;

    // A child whose memory has grown beyond this is not used again, because its memory would count against the next module.
    private const long IdleBytesMax = 128 << 20;

    private static readonly ITimer s_retirement = Guard.Unowned.CreateTimer(TimeProvider.System, static () =>
        Interlocked.Exchange(ref s_idle, null)?.Dispose()
    );
    private static CompilerProcess? s_idle;

    private readonly Lock _lock = new();
    private readonly Process _child = ChildProgram.Start();
    private ModuleLimits? _limits;
    private TimeSpan _usedBefore;
    private string? _excess;

    /// <summary>Returns the serialised code of a module.</summary>
    /// <exception cref="ModuleException">It is invalid, exceeds a limit, or has crashed the compiler.</exception>
    public static byte[] Translate(ReadOnlySpan<byte> bytes, EngineSettings settings, CompileOptions options)
    {
        var compiler = Interlocked.Exchange(ref s_idle, null);
        if (compiler is null || compiler._child.HasExited)
        {
            compiler?.Dispose();
            compiler = new CompilerProcess();
        }

        var isSound = false;
        try
        {
            var (refusal, code) = compiler.Ask(bytes, settings, options);
            isSound = compiler._excess is null && !options.Cancellation.IsCancellationRequested && compiler.Usage().Bytes < IdleBytesMax;
            return refusal.Length == 0 ? code : throw new ModuleException(ModuleFault.Invalid, refusal);
        }
        catch (IOException)
        {
            options.Cancellation.ThrowIfCancellationRequested();
            throw new ModuleException(ModuleFault.LimitExceeded, compiler._excess ?? $"the compiler {ChildProgram.Crash(compiler._child)}");
        }
        finally
        {
            (isSound ? Interlocked.Exchange(ref s_idle, compiler) : compiler)?.Dispose();
            s_retirement.Change(TimeSpan.FromMilliseconds(IdleMilliseconds), Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose() => ChildProgram.End(_child);

    private (string Refusal, byte[] Code) Ask(ReadOnlySpan<byte> bytes, EngineSettings settings, CompileOptions options)
    {
        Invariant.Check(_limits is null && _excess is null);
        Watch(options.Limits);
        try
        {
            using var checks = Guard.Unowned.CreateTimer(TimeProvider.System, Check);
            checks.Change(TimeSpan.FromMilliseconds(CheckMilliseconds), TimeSpan.FromMilliseconds(CheckMilliseconds));
            using var cancellation = Guard.Unowned.Register(_child.Kill, options.Cancellation);
            var (request, answer) = (new BinaryWriter(ChildProgram.InputOf(_child)), new BinaryReader(_child.StandardOutput.BaseStream));
            request.Write(Outline.IsComponent(bytes));
            settings.Write(request);
            request.Write(bytes.Length);
            request.Write(bytes);
            request.Flush();
            var (refusal, code) = (answer.ReadString(), new byte[answer.ReadInt32()]);
            answer.ReadExactly(code);
            return (refusal, code);
        }
        finally
        {
            Watch(null);
        }
    }

    private void Watch(ModuleLimits? limits)
    {
        lock (_lock)
        {
            (_limits, _usedBefore) = (limits, limits is null ? default : Usage().Time);
        }
    }

    private void Check()
    {
        lock (_lock)
        {
            if (_limits is null || _excess is not null)
            {
                return;
            }

            var (bytes, time) = Usage();
            _excess =
                bytes > _limits.CompileBytesMax ? $"its compilation needs more than {_limits.CompileBytesMax >> 20} MiB of memory"
                : time - _usedBefore > _limits.CompileTimeMax ? $"its compilation needs more than {_limits.CompileTimeMax.TotalSeconds} s"
                : null;
            if (_excess is not null)
            {
                _child.Kill();
            }
        }
    }

    /// <summary>The child's memory and processor time; zeros if it has ended.</summary>
    private (long Bytes, TimeSpan Time) Usage()
    {
        try
        {
            _child.Refresh();
            return (_child.WorkingSet64, _child.TotalProcessorTime);
        }
        catch (Exception ended) when (ended is InvalidOperationException or Win32Exception)
        {
            return default;
        }
    }
}
