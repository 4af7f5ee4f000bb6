namespace Wetware.Rom.Host;

/// <summary>Error numbers. WASI and the runtime's C library use the same ones.</summary>
internal enum Errno
{
    Success = 0,
    Access = 2,
    Again = 6,
    Busy = 10,
    Invalid = 28,
    NoEntry = 44,
    NotImplemented = 52,
    NotDirectory = 54,
    NotTerminal = 59,
    NotPermitted = 63,
    Range = 68,
    NotCapable = 76,
}
