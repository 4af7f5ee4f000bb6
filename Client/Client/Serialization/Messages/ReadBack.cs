namespace Wetware.Client.Serialization.Messages;

/// <summary>When a value that has been written is read back and compared.</summary>
internal enum ReadBack
{
    IfNeeded,
    Always,
    Never,
}
