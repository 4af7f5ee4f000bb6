namespace Wetware.Host.Migration.Format2;

/// <summary>The limits of format 2. They decided which commands in a log took effect, so they must never change.</summary>
internal static class OldLimits
{
    public const int CommandBytesMax = 4 << 20;
    public const int OperationsMax = 8192;
    public const int QueuesMax = 1024;
    public const int NameBytesMax = 255;
    public const int PayloadBytesMax = 256 << 10;
    public const int KeyBytesMax = 8192;
    public const int MessagesMax = 8 << 20;
    public const long PayloadBytesTotalMax = 1L << 30;
    public const int KeysMax = 24 << 20;
    public const int LeaseCountMax = 1024;
    public const int LeaseBytesMax = 512 << 10;
    public const uint DelayMillisecondsMax = 24 * 60 * 60 * 1000;
    public const ulong TimeMillisecondsMax = 253_402_300_799_999;
    public const ulong OffsetSpanMax = 1UL << 32;
    public const int SessionsMax = 4096;
    public const int SessionWindow = 16;
    public const long SessionBytesTotalMax = 64L << 20;
    public const ulong SessionIdleMilliseconds = 10 * 60 * 1000;
}
