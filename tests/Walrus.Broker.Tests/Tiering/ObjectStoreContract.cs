using Walrus.ObjectStorage;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>What every object store must do. Each test has a prefix of its own.</summary>
public abstract class ObjectStoreContract
{
    private const int Part = ObjectStoreExtensions.PartBytes;

    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    [InlineData(Part)]
    [InlineData((2 * Part) + 1)]
    public async Task Put_OfAnySize_IsReadBackWholeAndByRange(int length)
    {
        using IObjectStore store = Open();
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);

        await store.PutAsync(
            "a/b", bytes.Chunk(700_001).Select(static part => new ReadOnlyMemory<byte>(part)).ToAsyncEnumerable(), default);

        (await store.GetLengthAsync("a/b", default)).ShouldBe(length);
        (await store.ReadAsync("a/b", length + 1, default)).AsSpan().SequenceEqual(bytes).ShouldBeTrue();
        foreach (int position in new[] { length / 2, Math.Max(length - 3, 0), length, length + 5 })
        {
            byte[] range = new byte[10];
            range[..(await store.ReadAsync("a/b", position, range, default)).ShouldNotBeNull()].ShouldBe(bytes.Skip(position).Take(10));
        }

        (await store.ListUploadsAsync("", default).ToArrayAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task MissingObject_IsNullForReads_AndNoErrorForDelete()
    {
        using IObjectStore store = Open();
        await store.PutAsync("a/b/c", new byte[1], default);

        await store.DeleteAsync("a/b/c", default);
        await store.DeleteAsync("a/b/c", default);

        (await store.GetLengthAsync("a/b/c", default)).ShouldBeNull();
        (await store.ReadAsync("a/b/c", 5, new byte[1], default)).ShouldBeNull();
        (await store.ListAsync("", default).ToArrayAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task ExistingKey_IsReplacedByPut_ButNotByTryCreate()
    {
        using IObjectStore store = Open();

        (await store.TryCreateAsync("a", "1"u8.ToArray(), default)).ShouldBeTrue();
        (await store.TryCreateAsync("a", "22"u8.ToArray(), default)).ShouldBeFalse();
        (await store.ReadAsync("a", 9, default)).ShouldBe("1"u8.ToArray());
        await store.PutAsync("a", "333"u8.ToArray(), default);

        (await store.ListAsync("", default).ToArrayAsync()).ShouldBe([new ObjectInfo("a", 3)]);
    }

    [Fact]
    public async Task List_WithAPrefix_ReturnsExactlyTheKeysThatStartWithIt()
    {
        using IObjectStore store = Open();
        using IObjectStore other = Open();
        await other.PutAsync("t/1.a", new byte[1], default);
        foreach (string key in new[] { "t/1.a", "t/1.b", "t/10.a", "t/1x/c", "u" })
        {
            await store.PutAsync(key, new byte[2], default);
        }

        (await KeysAsync(store, "t/1.")).ShouldBe(["t/1.a", "t/1.b"]);
        (await KeysAsync(store, "t/1")).ShouldBe(["t/1.a", "t/1.b", "t/10.a", "t/1x/c"]);
        (await KeysAsync(store, "v/")).ShouldBeEmpty();
    }

    [Fact]
    public async Task Upload_WhoseContentFails_LeavesNoObject_AndNothingAfterItsAbort()
    {
        using IObjectStore store = Open();
        IncompleteUpload[] running = [];

        await Should.ThrowAsync<InvalidDataException>(store.PutAsync("t/a", FailingAsync(), default));

        running.ShouldHaveSingleItem().Key.ShouldBe("t/a");
        (await store.GetLengthAsync("t/a", default)).ShouldBeNull();
        await store.AbortAsync(running[0], default);
        (await store.ListUploadsAsync("", default).ToArrayAsync()).ShouldBeEmpty();
        (await KeysAsync(store, "")).ShouldBeEmpty();

        async IAsyncEnumerable<ReadOnlyMemory<byte>> FailingAsync()
        {
            yield return new byte[Part + 1];
            running = await store.ListUploadsAsync("t/", default).ToArrayAsync();
            (await store.ListUploadsAsync("u/", default).ToArrayAsync()).ShouldBeEmpty();
            (await KeysAsync(store, "")).ShouldBeEmpty();
            throw new InvalidDataException();
        }
    }

    [Fact]
    public async Task Request_ThatTheStoreRejects_ThrowsAndNamesTheObject()
    {
        using IObjectStore store = OpenRejecting();

        (await Should.ThrowAsync<ObjectStoreException>(store.PutAsync("a", new byte[1], default))).Message.ShouldContain(store.NameOf("a"));
        await Should.ThrowAsync<ObjectStoreException>(store.ReadAsync("a", 0, new byte[1], default));
        await Should.ThrowAsync<ObjectStoreException>(store.GetLengthAsync("a", default));
    }

    protected static async Task<string[]> KeysAsync(IObjectStore store, string prefix) =>
        await store.ListAsync(prefix, default).Select(static item => item.Key).Order(StringComparer.Ordinal).ToArrayAsync();

    /// <summary>Opens a new, empty store.</summary>
    protected abstract IObjectStore Open();

    /// <summary>Opens a store that cannot read or write the key <c>a</c>.</summary>
    protected abstract IObjectStore OpenRejecting();
}
