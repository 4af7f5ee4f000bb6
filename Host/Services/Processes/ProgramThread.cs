using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>A thread on Linux that runs or compiles a program. It must be disposed before it ends. Safe for concurrent use.</summary>
internal sealed class ProgramThread(int id, PeerId account, int reserved, int[] all, Action<ProgramThread> left) : IDisposable
{
    private readonly Lock _lock = new();
    private TimeSpan _sampled;
    private bool _wasRunnable;
    private bool _isFree;
    private int[]? _processors;

    public int Id => id;

    public PeerId Account => account;

    /// <summary>The number of processors that its node wants for itself.</summary>
    public int Reserved => reserved;

    /// <summary>Whether it wants a processor now. For a thread that still sleeps, no file is read. One thread at a time asks.</summary>
    public bool SampleRunnable()
    {
        var time = LinuxThreads.ProcessorTime(Id);
        (_wasRunnable, _sampled) = ((_wasRunnable || time != _sampled) && LinuxThreads.Status(Id).IsRunnable, time);
        return _wasRunnable;
    }

    /// <param name="processors">Where it may run; null for everywhere.</param>
    public void Confine(int[]? processors)
    {
        lock (_lock)
        {
            if (!_isFree && !processors.AsSpan().SequenceEqual(_processors))
            {
                LinuxThreads.Confine(Id, (_processors = processors) ?? all);
            }
        }
    }

    /// <summary>Moves it out of the crowd, so that a stopped program ends at once. If it goes on, the next sample confines it.</summary>
    public void Hurry()
    {
        lock (_lock)
        {
            if (_processors is not null)
            {
                Confine(all[..1]);
            }
        }
    }

    public void Dispose()
    {
        Invariant.Check(LinuxThreads.Current == Id);
        lock (_lock)
        {
            Confine(null);
            _isFree = true;
        }

        left(this);
    }
}
