namespace Wetware.Testing.Deterministic.Os;

/// <summary>Error numbers of Linux.</summary>
internal enum Errno
{
    None = 0,
    NoEntry = 2,
    InputOutput = 5,
    Again = 11,
    Exists = 17,
    CrossDevice = 18,
    NotFolder = 20,
    IsFolder = 21,
    Invalid = 22,
    NoSpace = 28,
    ReadOnly = 30,
    BrokenPipe = 32,
    NotImplemented = 38,
    NotEmpty = 39,
    AddressInUse = 98,
    AddressUnavailable = 99,
    Unreachable = 101,
    Reset = 104,
    NotConnected = 107,
    TimedOut = 110,
    Refused = 111,
    InProgress = 115,
}
