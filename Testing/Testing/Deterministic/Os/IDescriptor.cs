namespace Wetware.Testing.Deterministic.Os;

/// <summary>An open file, socket or epoll instance.</summary>
internal interface IDescriptor
{
    void Close();
}
