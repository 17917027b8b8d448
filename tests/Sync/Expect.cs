namespace GitOpsOperator.Sync.Tests;

internal static class Expect
{
    /// <summary>
    /// Works like <c>Assert.IsType</c>, but prints the whole record on failure, because the record contains the error message.
    /// </summary>
    public static T Is<T>(object actual)
    {
        Assert.True(actual is T, $"Expected {typeof(T).Name}, got {actual}");
        return (T)actual;
    }
}
